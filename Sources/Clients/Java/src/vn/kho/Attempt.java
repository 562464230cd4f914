package vn.kho;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** One call's way through its attempts: its deadline, its growing waits, and whether it may have written something. */
final class Attempt {
    private static final long FIRST_PAUSE_MILLIS = 10;
    private static final long LAST_PAUSE_MILLIS = 1_000;

    private final Duration allowed;
    private long deadline;
    private long pause = FIRST_PAUSE_MILLIS;
    /** An attempt was sent of which it is not known whether it took effect. */
    private boolean isUncertain;
    /** What the last pause followed; null after an answer. */
    private KhoException lastFailure;

    Attempt(Duration allowed) {
        this.allowed = allowed;
        renew();
    }

    /** By {@link System#nanoTime}. */
    long deadline() {
        return deadline;
    }

    /** An answer came: what follows has all its time again. */
    void renew() {
        deadline = System.nanoTime() + allowed.toNanos();
        pause = FIRST_PAUSE_MILLIS;
        lastFailure = null;
    }

    /** For the message of a timeout: what a node has said of the attempt before, if it gave a reason. */
    String earlier() {
        return lastFailure == null || lastFailure.error.detail.isEmpty() ? "" : "; earlier: " + lastFailure.error;
    }

    boolean isUncertain() {
        return isUncertain;
    }

    /** A write was sent and its answer is lost. */
    void becomesUncertain() {
        isUncertain = true;
    }

    /** A write was refused for good: none of its attempts took effect, and none will. */
    void becomesCertain() {
        isUncertain = false;
    }

    /** What a call ends with: the failure, unless something may have been written. */
    KhoException verdict(KhoException failure) {
        if (!isUncertain || failure instanceof KhoException.OutcomeUnknown) return failure;
        return KhoException.outcomeUnknown(failure);
    }

    /** Waits before the next attempt, twice as long each time, with chance in it. Throws if that would be too late. */
    void pauseOrThrow(KhoException failure, long atLeastMillis) {
        long wait = Math.max(atLeastMillis, pause / 2 + ThreadLocalRandom.current().nextLong(pause / 2 + 1));
        pause = Math.min(2 * pause, LAST_PAUSE_MILLIS);
        if (deadline - System.nanoTime() < wait * 1_000_000) throw verdict(failure);
        lastFailure = failure;
        try {
            Thread.sleep(wait);
        } catch (InterruptedException e) {
            throw verdict(KhoException.interrupted());
        }
    }
}
