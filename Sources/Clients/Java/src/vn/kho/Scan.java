package vn.kho;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * The records of a scan, in the order of their keys. The node sends as much as there is room for, and the scan goes on at
 * another node when the connection is lost, and by the new names and rights when the catalogue changes. One pass,
 * for one thread; close it if it is left early.
 *
 * <p>Under {@link Query#order} no key says where the scan is. It goes on by its page token alone, and fails with error
 * 3004 if the dataset's fields or the caller's rights change after its first record.
 */
public final class Scan implements Iterable<KhoRecord>, Iterator<KhoRecord>, AutoCloseable {
    /** Batches that wait in memory at most, each of about 1 MiB. */
    private static final int CREDIT = 4;

    private final Caller caller;
    private final Query query;
    private final Attempt attempt;
    private final Reading reading;
    private Requests.Selection selection;
    private Dataset seen;
    private int[] fields;

    /** What {@link #stream} was sent by; null without one. */
    private Requester.Route route;
    /** The stream under way; null: the scan goes on behind {@link #token}, or is complete. */
    private Pending stream;
    private byte[] token = Bytes.NONE;
    /** The key of the last record that was taken; null before the first. */
    private byte[] last;
    private boolean isComplete;
    private long received;
    private long disclosure;
    private List<KhoRecord> records = List.of();
    private int position;

    Scan(Caller caller, String dataset, Query query) {
        this.caller = caller;
        this.query = query;
        selection = query.selection();
        attempt = caller.attempt();
        reading = new Reading(caller, dataset, query.fields, attempt);
        advance();
    }

    @Override
    public Iterator<KhoRecord> iterator() {
        return this;
    }

    /** Waits for the node where no record is at hand. */
    @Override
    public boolean hasNext() {
        while (position == records.size()) {
            if (isComplete) return false;
            attempt.renew();
            advance();
        }
        return true;
    }

    @Override
    public KhoRecord next() {
        if (!hasNext()) throw new NoSuchElementException();
        return records.get(position++);
    }

    /** The scan's first id in the disclosure log; 0 as long as it has needed no line. */
    public long disclosure() {
        return disclosure;
    }

    /** Ends the scan at the node. */
    @Override
    public void close() {
        leaveStream();
        isComplete = true;
        records = List.of();
        position = 0;
    }

    private void leaveStream() {
        if (stream != null) route.connection().abandon(stream);
        route = null;
        stream = null;
    }

    /** Takes the next batch, once it is known that its description holds. */
    private void advance() {
        try {
            take(reading.ask((looks, numbers) -> {
                if (seen == null || !looks.isAlike(seen)) {
                    selectRest();
                    seen = looks;
                }
                fields = numbers;
                Answers.Batch batch = fetch();
                return new Reading.Reply<>(batch, batch.info().policyIndex());
            }));
        } catch (Malformed e) {
            close();
            throw KhoException.broken(e.getMessage());
        } catch (KhoException e) {
            // A batch may have come that was not taken.
            leaveStream();
            throw e.citing(selection.filter());
        }
    }

    /** Names or rights have changed, which ends a token: a new selection begins at the last key that was taken. */
    private void selectRest() {
        if (last != null && !query.order.isEmpty()) throw KhoException.orderedScanEnded();
        leaveStream();
        token = Bytes.NONE;
        if (last == null) return;
        selection = new Requests.Selection(selection.prefix(), last, selection.to(), selection.filter());
    }

    /** The next batch, from wherever it can be had. */
    private Answers.Batch fetch() {
        try {
            return caller.core.requester.retry(caller.token, attempt, false, route, this::receive);
        } catch (KhoException.Invalid e) {
            if (e.number() != ErrorNumbers.INVALID_TOKEN || token.length == 0) throw e;
            selectRest();
            return fetch();
        }
    }

    /** Waits for a batch. On a new route it first sends a SCAN that continues after the last one. */
    private Answers.Batch receive(Requester.Route by) throws Stopped, Malformed {
        Connection connection = by.connection();
        if (by != route) {
            long left = query.limit == 0 ? 0 : query.limit - received;
            Requests.Body body = Requests.scan(
                    caller.context, seen.number(), fields, selection, left, 0, CREDIT, token, query.order);
            stream = connection.send(Opcode.SCAN, body.of(by.bound().handle()), CREDIT, attempt.deadline());
            route = by;
        }
        return Answers.Batch.read(connection.next(stream, Opcode.SCAN_BATCH, attempt.deadline()));
    }

    private void take(Answers.Batch batch) throws Malformed {
        List<KhoRecord> taken = new ArrayList<>(batch.rows().size());
        for (Answers.Row row : batch.rows()) {
            if (query.order.isEmpty() && Arrays.equals(row.key(), last)) continue;
            taken.add(new KhoRecord(row.key(), row.record(), seen, fields, batch.info().disclosure()));
            last = row.key();
        }
        if (disclosure == 0) disclosure = batch.info().disclosure();
        records = taken;
        position = 0;
        received += taken.size();
        token = batch.token();
        attempt.renew();
        boolean hasAll = query.limit > 0 && received >= query.limit;
        switch (batch.progress()) {
            case MORE -> route.connection().grant(stream);
            case COMPLETE -> isComplete = true;
            case PAUSED -> isComplete = hasAll;
        }
        if (batch.progress() != Answers.Progress.MORE) leaveStream();
    }
}
