package vn.kho;

/** Sends requests to whichever node is connected, and again where that is safe. All go through {@link #retry}. */
final class Requester {
    /** What one attempt is sent by: a connection, and the caller's handle on it. */
    record Route(Connection connection, Answers.Bound bound) {}

    /** One attempt. It throws a node's ERROR as a {@link KhoException}. */
    interface Step<A> {
        A take(Route route) throws Stopped, Malformed;
    }

    private final Connector connector;

    Requester(Connector connector) {
        this.connector = connector;
    }

    /** Sends until there is an answer of this kind. {@code token}: who asks; empty for the certificate's own system. */
    Input call(Opcode opcode, Opcode answer, String token, Attempt attempt, Requests.Body body) {
        return retry(token, attempt, answer == Opcode.WRITTEN, null,
                route -> route.connection.call(opcode, body.of(route.bound.handle()), answer, attempt.deadline()));
    }

    /** Who asks, on whichever connection: {@code role/agency/system}. */
    String principal(String token, Attempt attempt) {
        return retry(token, attempt, false, null, route -> route.bound.principal());
    }

    /**
     * Connects, binds the token and takes the step, until that succeeds or the call must end.
     *
     * @param resume the route of the first attempt, or null; each later attempt has a new {@code Route}
     */
    <A> A retry(String token, Attempt attempt, boolean isWrite, Route resume, Step<A> step) {
        for (Route route = resume; ; route = null) {
            if (Thread.currentThread().isInterrupted()) throw attempt.verdict(KhoException.interrupted());
            Connection connection = null;
            try {
                connection = route == null ? connector.connection(attempt.deadline()) : route.connection;
                if (route == null) route = new Route(connection, connection.bind(token, attempt.deadline()));
                return step.take(route);
            } catch (Stopped e) {
                if (isWrite && route != null && e.wasSent) attempt.becomesUncertain();
                recover(e, connection, attempt);
            } catch (Malformed e) {
                if (isWrite && route != null) attempt.becomesUncertain();
                throw attempt.verdict(KhoException.broken(e.getMessage()));
            } catch (KhoException e) {
                if (connection == null) throw attempt.verdict(e);
                if (route != null) {
                    // The handle has ended, or the token may stand for another system by now. BIND tells which.
                    if (e instanceof KhoException.Unauthenticated) connection.unbind(token, route.bound);
                    if (isWrite && isFinal(e.error)) attempt.becomesCertain();
                    if (isWrite && e.error.retry == NodeError.Retry.SAME_SEQUENCE) attempt.becomesUncertain();
                }
                recover(e, connection, attempt);
            } catch (OutOfMemoryError e) {
                if (connection != null) connection.isBroken = true;
                throw e;
            }
        }
    }

    /**
     * After a request without an answer: returns when it may be sent again, otherwise throws how the call ends.
     *
     * @param connection null if none could be made
     */
    private void recover(Stopped stopped, Connection connection, Attempt attempt) {
        String reason = stopped.getMessage();
        if (stopped.why == Stopped.Why.IDLE) return;
        if (stopped.why == Stopped.Why.INTERRUPTED) throw attempt.verdict(KhoException.interrupted());
        if (stopped.why == Stopped.Why.CLOSED && !attempt.isUncertain()) throw new IllegalStateException(reason);
        String why = connection == null ? reason : connection.address + ": " + reason;
        if (stopped.why != Stopped.Why.LOST) throw attempt.verdict(KhoException.unavailable(why + attempt.earlier()));
        if (connection != null) connection.retire(reason);
        attempt.pauseOrThrow(KhoException.unavailable(why), 0);
    }

    /** The same after an ERROR. */
    private void recover(KhoException failure, Connection connection, Attempt attempt) {
        NodeError error = failure.error;
        if (error.number == ErrorNumbers.UNAUTHENTICATED) {
            // The successor of a revoked certificate may be on the disk. A refused token is no reason to leave.
            if (error.detail.contains(" was revoked") && connector.files.reload() != connection.identity) {
                connection.retire("the client's certificate was revoked");
                return;
            }
            if (!error.detail.isEmpty()) failure = KhoException.of(error, error + connector.files.fault());
        }
        if (error.retry == NodeError.Retry.NEVER && error.number != ErrorNumbers.UNKNOWN_HANDLE) {
            throw attempt.verdict(failure);
        }
        // A throttling node is kept, as is one that says what any other would.
        boolean isOfNode =
                error.retry == NodeError.Retry.LATER && error.errorClass != 8 && error.number != ErrorNumbers.LOW_SPACE;
        if (error.retry == NodeError.Retry.ELSEWHERE || isOfNode && connector.mayLeave(connection)) {
            connection.retire("the node answered KHO-" + error.number);
        }
        attempt.pauseOrThrow(failure, error.retryAfterMillis);
    }

    /** These are the write's own outcome, whichever attempt they answer: it did nothing, and no attempt will. */
    private static boolean isFinal(NodeError error) {
        return switch (error.number) {
            case ErrorNumbers.CONFLICT, ErrorNumbers.NOT_FOUND, ErrorNumbers.SCHEMA_VIOLATION,
                    ErrorNumbers.INVALID_REQUEST, ErrorNumbers.DUPLICATE, ErrorNumbers.CATALOGUE_CHANGED -> true;
            default -> false;
        };
    }
}
