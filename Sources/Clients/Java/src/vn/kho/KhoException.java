package vn.kho;

/**
 * Why a call failed. The client had repeated what may be repeated, for as long as the call's deadline allowed.
 *
 * <p>But for {@link OutcomeUnknown}, nothing was written by the call.
 */
public class KhoException extends RuntimeException {
    private static final long serialVersionUID = 1;

    final NodeError error;
    private String field = "";

    private KhoException(NodeError error, String message, Throwable cause) {
        super(message, cause);
        this.error = error;
    }

    /** The token or the certificate is not, or no longer, that of a system which the cluster knows: take a new token. */
    public static final class Unauthenticated extends KhoException {
        private static final long serialVersionUID = 1;

        private Unauthenticated(NodeError error, String message, Throwable cause) {
            super(error, message, cause);
        }
    }

    /** The system has no right to do this. A dataset of which it sees nothing is answered like one that there is not. */
    public static final class Denied extends KhoException {
        private static final long serialVersionUID = 1;

        private Denied(NodeError error, String message, Throwable cause) {
            super(error, message, cause);
        }
    }

    /** An update of a record that there is not, or that the system may not see. */
    public static final class NotFound extends KhoException {
        private static final long serialVersionUID = 1;

        private NotFound(NodeError error, String message, Throwable cause) {
            super(error, message, cause);
        }
    }

    /** The record is not in the state that the write's condition asks for: read it again, and decide again. */
    public static final class Conflict extends KhoException {
        private static final long serialVersionUID = 1;

        private Conflict(NodeError error, String message, Throwable cause) {
            super(error, message, cause);
        }
    }

    /** The call cannot be carried out as it is: a key, a value, a filter, a field's name, a taken unique value. */
    public static final class Invalid extends KhoException {
        private static final long serialVersionUID = 1;

        /** The dataset and the field that its description lacks, if that is the cause. */
        private String dataset, unknownField;

        private Invalid(NodeError error, String message, Throwable cause) {
            super(error, message, cause);
        }
    }

    /**
     * No node could answer before the deadline, a daily limit is reached (4002), or {@link Caller#match} has got too
     * many noes about a key today (4004). It may succeed later.
     */
    public static final class Unavailable extends KhoException {
        private static final long serialVersionUID = 1;

        private Unavailable(NodeError error, String message, Throwable cause) {
            super(error, message, cause);
        }
    }

    /** A write was sent, and it is not known whether it took effect: look at the record before writing again. */
    public static final class OutcomeUnknown extends KhoException {
        private static final long serialVersionUID = 1;

        private OutcomeUnknown(NodeError error, String message, Throwable cause) {
            super(error, message, cause);
        }
    }

    /** The thread was interrupted. Its flag stays set, also if a write ends with {@link OutcomeUnknown} instead. */
    public static final class Interrupted extends KhoException {
        private static final long serialVersionUID = 1;

        private Interrupted(NodeError error, String message, Throwable cause) {
            super(error, message, cause);
        }
    }

    /** The error's number, which never changes: 3001 of KHO-3001. All are in docs/internals/protocol.md, section 14. */
    public int number() {
        return error.number;
    }

    /** The error's name, as {@code CONFLICT}; the number as text if this client does not know it. */
    public String name() {
        return ErrorNumbers.name(error.number);
    }

    /** The status with which a service that offers Kho over HTTP answers. */
    public int httpStatus() {
        return ErrorNumbers.http(error.number, error.errorClass);
    }

    /** What happened, for people, without anything of a record. */
    public String english() {
        return error.english;
    }

    /** The same in Vietnamese. */
    public String vietnamese() {
        return error.vietnamese;
    }

    /** The place of the change that was refused among those of {@link Caller#write}, from 0; -1 for none. */
    public int operation() {
        return error.operation;
    }

    /** The rule of the schema that a value breaks: docs/internals/protocol.md, section 14; 0 for none. */
    public int rule() {
        return error.rule;
    }

    /** The name of the field whose value breaks {@link #rule}, or is taken although it must be unique; empty for none. */
    public String field() {
        return field;
    }

    /** The field's number; 0 for none. */
    int fieldNumber() {
        return error.field;
    }

    /** The byte of a condition where its fault is, from 0; -1 for none. */
    public long position() {
        return error.position;
    }

    /** The same of a write, with the name of the field. */
    KhoException naming(String field) {
        KhoException named = of(error, getMessage() + ": field " + field);
        named.field = field;
        return named;
    }

    /** The same of a scan or a count, with the piece of its filter that is refused. */
    KhoException citing(String filter) {
        return error.position < 0 ? this : of(error, error.message(filter));
    }

    static KhoException of(NodeError error) {
        return of(error, error.toString());
    }

    static KhoException of(NodeError error, String message) {
        // It reaches a caller only at the deadline, and says nothing of the record or the call.
        if (error.number == ErrorNumbers.CATALOGUE_CHANGED) return new Unavailable(error, message, null);
        return switch (error.errorClass) {
            case 2 -> new Unauthenticated(error, message, null);
            case 3 -> new Denied(error, message, null);
            case 4 -> new NotFound(error, message, null);
            case 5 -> new Conflict(error, message, null);
            case 6, 7 -> new Invalid(error, message, null);
            // A session that has ended did nothing of the write that it refuses.
            case 8, 9, 10, 11 -> new Unavailable(error, message, null);
            default -> new KhoException(error, message, null);
        };
    }

    /** Of a call that is refused before anything is sent. */
    static Invalid invalid(String why) {
        return invalid(why, null);
    }

    static Invalid invalid(String why, Throwable cause) {
        NodeError error = new NodeError(ErrorNumbers.INVALID_REQUEST, 6, NodeError.Retry.NEVER,
                "the request is not valid", "yêu cầu không hợp lệ");
        return new Invalid(error, why, cause);
    }

    static Invalid noField(String dataset, String field) {
        Invalid refusal = invalid("dataset " + dataset + " has no field " + field + ", or the caller does not see it");
        refusal.dataset = dataset;
        refusal.unknownField = field;
        return refusal;
    }

    /** The field that the description of this dataset lacks, if that is the cause; else null. */
    String missingField(String code) {
        return this instanceof Invalid refusal && code.equals(refusal.dataset) ? refusal.unknownField : null;
    }

    static Denied paused(String until) {
        NodeError error = new NodeError(2005, 3, NodeError.Retry.NEVER, "sharing is paused",
                "việc chia sẻ đang tạm ngừng");
        return new Denied(error, error + ": until " + until, null);
    }

    static Invalid noPosition() {
        return invalidToken("this is not the position of an answer: pass null to begin a new copy");
    }

    /** Of an ordered scan that cannot go on by its token. No key says where it is. */
    static Invalid orderedScanEnded() {
        return invalidToken("the dataset's fields or the caller's rights changed during an ordered scan: begin it again");
    }

    private static Invalid invalidToken(String why) {
        NodeError error = new NodeError(ErrorNumbers.INVALID_TOKEN, 6, NodeError.Retry.NEVER,
                "the page token is not valid for this request", "mã trang không hợp lệ cho yêu cầu này");
        return new Invalid(error, why, null);
    }

    static KhoException unsupported(String why) {
        NodeError error = new NodeError(ErrorNumbers.UNSUPPORTED, 14, NodeError.Retry.NEVER,
                "the request is not supported by this version", "phiên bản này không hỗ trợ yêu cầu");
        return new KhoException(error, why, null);
    }

    static Denied denied(String why) {
        NodeError error = new NodeError(ErrorNumbers.DENIED, 3, NodeError.Retry.NEVER,
                "the caller has no right to do this", "bên gọi không có quyền thực hiện");
        return new Denied(error, why, null);
    }

    static Unauthenticated unauthenticated(String why) {
        NodeError error = new NodeError(ErrorNumbers.UNAUTHENTICATED, 2, NodeError.Retry.NEVER,
                "the caller is not known", "không xác định được bên gọi");
        return new Unauthenticated(error, why, null);
    }

    static Unavailable unavailable(String why) {
        NodeError error = new NodeError(ErrorNumbers.UNAVAILABLE, 9, NodeError.Retry.LATER,
                "the node cannot reach enough of the cluster to answer",
                "nút không liên lạc được với đủ số nút của cụm để trả lời");
        return new Unavailable(error, why, null);
    }

    static OutcomeUnknown outcomeUnknown(Throwable cause) {
        NodeError error = new NodeError(ErrorNumbers.OUTCOME_UNKNOWN, 9, NodeError.Retry.SAME_SEQUENCE,
                "it is not known whether the write took effect", "không rõ thao tác ghi đã có hiệu lực hay chưa");
        return new OutcomeUnknown(error, error + "; look at the record before writing again", cause);
    }

    static Interrupted interrupted() {
        Thread.currentThread().interrupt();
        NodeError error = new NodeError(ErrorNumbers.CANCELLED, 12, NodeError.Retry.LATER,
                "the request was cancelled", "yêu cầu đã bị hủy");
        return new Interrupted(error, "the thread was interrupted while it waited for an answer", null);
    }

    /** Of a node that breaks the protocol, or an answer that does not fit its checksum. */
    static KhoException broken(String why) {
        NodeError error = new NodeError(ErrorNumbers.BAD_BODY, 1, NodeError.Retry.NEVER,
                "the frame's body is malformed", "nội dung khung sai cấu trúc");
        return new KhoException(error, "protocol error: " + why, null);
    }
}
