package vn.kho;

/** Sends requests to whichever node is connected, and again where that is safe. */
final class Requester {
    private final Connector connector;

    Requester(Connector connector) {
        this.connector = connector;
    }

    /** Sends until there is an answer of this kind. {@code token}: who asks; empty for the certificate's own system. */
    Input call(Opcode opcode, Opcode answer, String token, Attempt attempt, Requests.Body body) {
        return call(opcode, answer, token, attempt, 0, body);
    }

    /** {@code feature}: the one that the body needs, or 0. It is not sent to a node without it. */
    Input call(Opcode opcode, Opcode answer, String token, Attempt attempt, long feature, Requests.Body body) {
        boolean wasBoundAgain = false;
        while (true) {
            Connection connection = connection(attempt);
            connection.welcome().require(feature);
            Answers.Bound bound = bound(connection, token, attempt);
            if (bound == null) continue;
            try {
                Frame frame = connection.call(opcode, body.of(bound.handle()), attempt.deadline());
                if (frame.opcode == answer.number) return new Input(frame.body);
                if (frame.opcode != Opcode.ERROR.number) throw Malformed.body("an answer of the kind " + frame.opcode);
                NodeError error = connection.welcome().refusal(new Input(frame.body));
                // The token may stand for another system by now: the next call asks.
                if (error.number == ErrorNumbers.UNAUTHENTICATED) connection.unbind(token, bound);
                if (error.number == ErrorNumbers.UNKNOWN_HANDLE) {
                    // The handle has ended, with its token or before. BIND tells which.
                    connection.unbind(token, bound);
                    if (!wasBoundAgain) {
                        wasBoundAgain = true;
                        continue;
                    }
                }
                recover(error, isWrite(opcode), connection, attempt);
            } catch (Stopped e) {
                recover(e, isWrite(opcode), connection, attempt);
            } catch (Malformed e) {
                if (isWrite(opcode)) attempt.becomesUncertain();
                throw attempt.verdict(KhoException.broken(e.getMessage()));
            }
        }
    }

    private static boolean isWrite(Opcode opcode) {
        return opcode.number >= Opcode.PUT.number && opcode.number <= Opcode.BATCH.number;
    }

    /** A connection, however many rounds through the nodes it takes until the deadline. */
    Connection connection(Attempt attempt) {
        while (true) {
            try {
                return connector.connection(attempt.deadline());
            } catch (Stopped e) {
                if (e.why == Stopped.Why.CLOSED && !attempt.isUncertain()) throw new IllegalStateException(e.getMessage());
                if (e.why == Stopped.Why.INTERRUPTED) throw attempt.verdict(KhoException.interrupted());
                KhoException failure = KhoException.unavailable(e.getMessage());
                if (e.why != Stopped.Why.LOST) throw attempt.verdict(failure);
                attempt.pauseOrThrow(failure, 0);
            } catch (KhoException e) {
                throw attempt.verdict(e);
            }
        }
    }

    /** The next request goes to another node. */
    void leave(Connection connection) {
        connector.leave(connection);
    }

    /** Who asks, on whichever connection: {@code role/agency/system}. */
    String principal(String token, Attempt attempt) {
        while (true) {
            Answers.Bound bound = bound(connection(attempt), token, attempt);
            if (bound != null) return bound.principal();
        }
    }

    /** Who asks, on this connection. Null if it has to be asked for again, perhaps on another one. */
    Answers.Bound bound(Connection connection, String token, Attempt attempt) {
        Answers.Bound known = connection.bound(token);
        if (known != null) return known;
        if (!connection.hasRoomForHandle()) {
            connector.leave(connection);
            return null;
        }
        try {
            Frame frame = connection.call(Opcode.BIND, Requests.bind(Bytes.utf8(token)), attempt.deadline());
            if (frame.opcode == Opcode.BOUND.number) {
                Answers.Bound bound = Answers.Bound.read(new Input(frame.body));
                connection.bind(token, bound);
                return bound;
            }
            if (frame.opcode != Opcode.ERROR.number) throw Malformed.body("an answer of the kind " + frame.opcode);
            recover(new NodeError(new Input(frame.body)), false, connection, attempt);
        } catch (Stopped e) {
            recover(e, false, connection, attempt);
        } catch (Malformed e) {
            throw attempt.verdict(KhoException.broken(e.getMessage()));
        }
        return null;
    }

    /** After a request without an answer: returns when it may be sent again, otherwise throws how the call ends. */
    void recover(Stopped stopped, boolean isWrite, Connection connection, Attempt attempt) {
        if (isWrite && stopped.wasSent) attempt.becomesUncertain();
        if (stopped.why == Stopped.Why.INTERRUPTED) throw attempt.verdict(KhoException.interrupted());
        KhoException failure = KhoException.unavailable(connection.address + ": " + stopped.getMessage());
        if (stopped.why == Stopped.Why.TIMED_OUT) throw attempt.verdict(failure);
        connector.leave(connection);
        attempt.pauseOrThrow(failure, 0);
    }

    /** The same after an ERROR. */
    void recover(NodeError error, boolean isWrite, Connection connection, Attempt attempt) {
        KhoException failure = KhoException.of(error);
        if (error.number == ErrorNumbers.UNAUTHENTICATED) {
            // The successor of a revoked certificate may be on the disk. A refused token is no reason to leave.
            if (error.detail.contains(" was revoked") && connector.files.reload() != connection.identity) {
                connector.leave(connection);
                return;
            }
            if (!error.detail.isEmpty()) failure = KhoException.of(error, error + connector.files.fault());
        }
        switch (error.retry) {
            case NEVER -> {
                if (isFinal(error)) attempt.becomesCertain();
                throw attempt.verdict(failure);
            }
            case LATER -> {
                // A throttling node is left in peace, and kept, as is one that says what any other would.
                boolean isOfNode = error.errorClass != 8 && error.number != ErrorNumbers.LOW_SPACE;
                if (isOfNode && connector.hasAlternatives()) connector.leave(connection);
            }
            case ELSEWHERE -> connector.leave(connection);
            case SAME_SEQUENCE -> {
                if (isWrite) attempt.becomesUncertain();
            }
        }
        attempt.pauseOrThrow(failure, error.retryAfterMillis);
    }

    /** These are the outcome of the write itself, whichever attempt they answer: it did nothing, and no attempt will. */
    private static boolean isFinal(NodeError error) {
        return switch (error.number) {
            case ErrorNumbers.CONFLICT, ErrorNumbers.NOT_FOUND, ErrorNumbers.SCHEMA_VIOLATION,
                    ErrorNumbers.INVALID_REQUEST, ErrorNumbers.DUPLICATE, ErrorNumbers.CATALOGUE_CHANGED -> true;
            default -> false;
        };
    }
}
