package vn.kho;

import java.util.List;
import java.util.Optional;

/**
 * One answer of {@link Caller#changes}.
 *
 * @param begins a new copy begins with this answer: what was told before does not count
 * @param rows to be applied in their order; a key may come more than once
 * @param isWhole with these rows the copy is what the caller may see at {@code index}
 * @param position for the next call; store it in one transaction with the rows
 * @param index how far the node had applied the cluster's log
 */
public record Changes(boolean begins, List<Row> rows, boolean isWhole, byte[] position, long index) {
    /**
     * A record that has changed for the caller.
     *
     * @param key the record's key
     * @param record as it is now; empty if it was removed, or the caller no longer sees it
     */
    public record Row(String key, Optional<KhoRecord> record) {}

    public Changes {
        rows = List.copyOf(rows);
    }

    /**
     * Whether the call's position was no longer good. With {@link Watch#fromNow} any changes since then are never told.
     *
     * @param asked the position that the call was given; null for none
     */
    public boolean skippedSince(byte[] asked) {
        return begins && asked != null && asked.length > 0;
    }
}
