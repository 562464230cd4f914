package vn.kho;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An ERROR frame's body: why a node did not do what it was asked for. */
final class NodeError implements Serializable {
    private static final long serialVersionUID = 1;
    /** The first token of a filter's rest: a text in quotation marks, a run of symbols or a word. */
    private static final Pattern PIECE = Pattern.compile("'[^'\\x00-\\x1f]*'?|[=<>!(),]+|[^\\x00- '=<>!(),]+");
    private static final int PIECE_CHARACTERS = 64;

    /** What the sender of a request may do with it. */
    enum Retry { NEVER, LATER, ELSEWHERE, SAME_SEQUENCE }

    final int number;
    final int errorClass;
    final Retry retry;
    final long retryAfterMillis;
    /** The operation's place in its batch, from 0; -1 for none. */
    final int operation;
    /** The field whose value breaks {@link #rule}; 0 for none. */
    final int field;
    final int rule;
    /** The byte of the filter where its fault is; -1 for none. */
    final long position;
    final String english;
    final String vietnamese;
    /** For administrators. Clients get a detail only if their certificate or their filter is refused. */
    final String path;
    final String detail;

    NodeError(Input in) throws Malformed {
        number = in.u16();
        errorClass = in.u8();
        int advice = in.u8();
        retry = advice < Retry.values().length ? Retry.values()[advice] : Retry.NEVER;
        retryAfterMillis = in.u32();
        int place = in.u16();
        operation = place == 0xFFFF ? -1 : place;
        field = in.u16();
        rule = in.u8();
        long at = in.u32();
        position = at == 0xFFFF_FFFFL ? -1 : at;
        english = in.string16();
        vietnamese = in.string16();
        path = in.string16();
        detail = in.string16();
    }

    /** An error that this client finds itself, as a node would say it. */
    NodeError(int number, int errorClass, Retry retry, String english, String vietnamese) {
        this.number = number;
        this.errorClass = errorClass;
        this.retry = retry;
        this.english = english;
        this.vietnamese = vietnamese;
        retryAfterMillis = 0;
        operation = -1;
        field = 0;
        rule = 0;
        position = -1;
        path = "";
        detail = "";
    }

    /** What a rule of a schema asks for. */
    private static String text(int rule) {
        return switch (rule) {
            case 1 -> "the dataset has no such field";
            case 2 -> "the field is given twice";
            case 3 -> "the value is of another kind than the field";
            case 4 -> "the decimal has another number of places than the field";
            case 5 -> "the field must have a value";
            case 6 -> "the value is longer than the field allows";
            case 7 -> "the text has characters newer than Unicode 15.0";
            case 8 -> "the value is outside its kind's range";
            case 9 -> "the value is not a code of the field's code list";
            case 11 -> "a withheld or masked value cannot be stored";
            default -> "rule " + rule;
        };
    }

    /** The text and where it holds. */
    @Override
    public String toString() {
        return message("");
    }

    /** The same with the piece of this filter at {@link #position}, which a node never repeats. */
    String message(String filter) {
        StringBuilder text = new StringBuilder("KHO-").append(number).append(": ").append(english);
        if (rule != 0) text.append(": ").append(text(rule));
        if (operation > 0) text.append(", change ").append(operation + 1);
        if (position >= 0) text.append(", at byte ").append(position).append(near(Bytes.utf8(filter)));
        if (!detail.isEmpty()) text.append(": ").append(detail);
        return text.toString();
    }

    private String near(byte[] filter) {
        if (position >= filter.length) return "";
        String rest = new String(filter, (int) position, filter.length - (int) position, StandardCharsets.UTF_8);
        int characters = Math.min(PIECE_CHARACTERS, rest.codePointCount(0, rest.length()));
        Matcher piece = PIECE.matcher(rest).region(0, rest.offsetByCodePoints(0, characters));
        return piece.lookingAt() ? ", near \"" + piece.group() + "\"" : "";
    }
}
