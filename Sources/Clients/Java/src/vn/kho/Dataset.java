package vn.kho;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A dataset as the caller sees it: what it may never see is not there.
 *
 * @param number by which requests name it
 * @param code for programs
 * @param name for people
 * @param owner the owning agency's code
 * @param keyName what the record's key is called
 * @param actions what the caller may do for some records at the least
 * @param schemaVersion 0 if the caller does not see every field
 * @param fields those that the caller may see or write, ascending by number
 * @param keepsChanges whether {@link Caller#changes} can follow it
 * @param orders the columns that {@link Query#order} takes without a filter, as {@code licence_date} or {@code fold(owner)}
 * @param mayProbe whether the caller has the action {@code probe}: to write values of unique fields, and so to learn
 *     whether they are taken. It is no {@link Action}, so that a switch over those stays exhaustive
 * @param mayMatch whether an agreement gives the caller the action {@code match}. The owner may call
 *     {@link Caller#match} without it
 */
public record Dataset(long number, String code, String name, String owner, String keyName, Sharing sharing,
        Set<Action> actions, long schemaVersion, List<Field> fields, boolean keepsChanges, List<String> orders,
        boolean mayProbe, boolean mayMatch) {

    /** Who sees a dataset without an agreement. */
    public enum Sharing { OPEN, SHARED_BY_DEFAULT, SHARED_ON_REQUEST }

    /** What there is a right to. */
    public enum Action { GET, SCAN, COUNT, WATCH, EXPORT, WRITE }

    public Dataset {
        actions = Set.copyOf(actions);
        fields = List.copyOf(fields);
        orders = List.copyOf(orders);
    }

    /** One without the action {@code match}. */
    public Dataset(long number, String code, String name, String owner, String keyName, Sharing sharing,
            Set<Action> actions, long schemaVersion, List<Field> fields, boolean keepsChanges, List<String> orders,
            boolean mayProbe) {
        this(number, code, name, owner, keyName, sharing, actions, schemaVersion, fields, keepsChanges, orders,
                mayProbe, false);
    }

    /** One that does not keep its changes, and has no indexes. */
    public Dataset(long number, String code, String name, String owner, String keyName, Sharing sharing,
            Set<Action> actions, long schemaVersion, List<Field> fields) {
        this(number, code, name, owner, keyName, sharing, actions, schemaVersion, fields, false, List.of(), false);
    }

    /** The field of this name; null if there is none that the caller may see or write. */
    public Field field(String name) {
        String normal = Bytes.normal(name);
        for (Field field : fields) if (field.name().equals(normal)) return field;
        return null;
    }

    /** Whether records of both are read and written alike. Titles and rights of other kinds do not count. */
    boolean isAlike(Dataset other) {
        if (number != other.number || fields.size() != other.fields.size()) return false;
        for (int i = 0; i < fields.size(); i++) {
            Field a = fields.get(i);
            Field b = other.fields.get(i);
            boolean isSame = a.number() == b.number() && a.name().equals(b.name()) && a.kind() == b.kind()
                    && a.scale() == b.scale() && a.isWriteOnly() == b.isWriteOnly();
            if (!isSame) return false;
        }
        return true;
    }

    /** The numbers of these fields, ascending; null for null. */
    int[] numbers(List<String> names) {
        if (names == null) return null;
        return names.stream().mapToInt(name -> known(name).number()).sorted().distinct().toArray();
    }

    Field known(String name) {
        Field field = field(name);
        if (field == null) throw KhoException.noField(code, name);
        return field;
    }

    static Set<Action> actions(int bits) {
        Set<Action> actions = EnumSet.noneOf(Action.class);
        for (Action action : Action.values()) if ((bits >> action.ordinal() & 1) == 1) actions.add(action);
        return actions;
    }
}
