import Access
import Core
import Records
import Store
import Wire

/// A request's way through the gate in one snapshot. Its methods read, log, charge and frame together, so a request
/// handler has no step to forget. A method that throws has left nothing in the outbox.
package struct GatedRead {
    let gate: DisclosureGate
    let outbox: Outbox
    /// The request's stream. The GETs of a batch set theirs in turn.
    package var stream: UInt32
    /// The presented handle by which the caller asks; nil for the certificate's own principal.
    package var handle: UInt32?

    /// Tells a request from all others that are in flight.
    struct RequestID: Equatable {
        let outbox: ObjectIdentifier
        let stream: UInt32
    }

    var request: RequestID { RequestID(outbox: ObjectIdentifier(outbox), stream: stream) }

    /// Creates the way for a request of the certificate's own principal.
    package init(gate: DisclosureGate, outbox: Outbox, stream: UInt32) {
        (self.gate, self.outbox, self.stream) = (gate, outbox, stream)
    }

    /// Decides whether the read is logged, by plan and fields and never by a record. Returns nil if it is not.
    ///
    /// - Parameters:
    ///   - asked: the fields that are requested or that the query names; nil for all.
    ///   - id: the id of the request's earlier lines.
    @inline(never)
    func admit(
        _ operation: LoggedRead.Operation, _ plan: AccessPlan, asked: FieldMask?, id: UInt64 = 0,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) -> LoggedRead? {
        guard let personal = plan.personal, personal.isShown(by: asked) else { return nil }
        guard gate.openBatch(), let delegate = outbox.delegate else { throw .error(.noDisclosureLog) }
        guard !gate.hasBacklog else { throw .backlog }
        let attribution: Attribution = delegate.attribution(of: stream, handle: handle)
        if personal.mayRequireCase, !attribution.hasCase, plan.requiresCase(operation.action, asked: asked ?? .all) {
            throw .error(.caseRequired)
        }
        let logged: LoggedPlan = gate.batch.logged(plan, personal: personal)
        do throws(StoreError) {
            return LoggedRead(
                operation, by: attribution, through: logged, asked: asked ?? .all,
                index: view.state.position.index, allowances: try gate.batch.limits.allowances(of: logged, view), id: id
            )
        } catch { throw .store(error) }
    }

    /// Adds the `asked` line of a request that selects, orders or groups by personal data. Returns whom it names.
    @discardableResult
    func logQuery(
        _ paging: Paging, _ query: Query, in read: LoggedRead, _ view: borrowing ReadView
    ) throws(ReadRefusal) -> QuerySubject? {
        let subject: QuerySubject?
        do throws(StoreError) { subject = try QuerySubject(of: paging.selection, query, in: read, view) } catch {
            throw .store(error)
        }
        let fields: FieldMask = query.fields.intersection(read.personal.fields)
        guard
            gate.batch.logQuery(
                paging.selection, arrangement: paging.arrangement, about: fields, filtersKeys: query.keys != nil,
                subject: subject, in: read)
        else {
            throw gate.refusalOfCharge(pausedUntil: read.pauseAtLimit)
        }
        return subject
    }

    /// Completes the frame at the offset `start`. It leaves when the request's lines are durable.
    func endFrame(at start: Int, _ receipt: Receipt) throws(ReadRefusal) {
        outbox.frames.setDisclosure(receipt.id, ofFrameAt: start)
        do throws(FrameError) { try outbox.frames.endFrame(at: start, max: outbox.frameBytesMax) } catch {
            throw refusal(.tooLarge, receipt)
        }
        gate.hold(from: start, of: outbox, until: receipt.ticket)
    }

    /// Makes an error on the stream wait for the request's lines, as an answer does.
    func holdErrors(for receipt: Receipt) { if receipt.ticket > 0 { outbox.errorTickets[stream] = receipt.ticket } }

    /// Returns the error for a record that was left out. It depends on that record, so it will be held.
    func refusal(_ omission: Omission, _ receipt: Receipt, pausedUntil end: LogTime? = nil) -> ReadRefusal {
        holdErrors(for: receipt)
        return omission == .limitReached ? gate.refusalOfCharge(pausedUntil: end) : .error(WireError(.tooLarge))
    }
}

/// Why a record is left out of an answer.
package enum Omission { case tooLarge, limitReached }

extension PersonalData {
    /// Whether the request itself tells of a person: by a personal field of its query, or by personal keys.
    func isAsked(by selection: Selection, _ query: Query) -> Bool {
        hasKeys && (selection.hasKeys || query.keys != nil) || !query.fields.intersection(fields).isEmpty
    }
}
