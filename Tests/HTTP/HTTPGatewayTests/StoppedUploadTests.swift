import Imports
import KhoClient
import Testing

@testable import HTTPGateway

@Suite struct StoppedUploadTests {
    @Test func whatIsWrittenIsCountedAndNeverDenied() {
        func told(_ effect: ImportProgress.Effect, written: Int) -> String {
            var progress = ImportProgress()
            (progress.effect, progress.written) = (effect, written)
            return Problem.stoppedUpload(.timedOut, progress)
        }
        #expect(told(.none, written: 1_024).contains("nothing was written"))
        #expect(told(.committed, written: 1_024).contains("the whole file"))
        #expect(told(.batches, written: 1_024).contains("at least 1024 records are written"))
        #expect(told(.batches, written: 0).contains("some records may be written"))
        #expect(told(.unknown, written: 1_024).contains("some records may be written"))
    }

    @Test func aChangedFieldIsNamed() {
        var error = WireError.catalogueChanged
        error.detail = "field ten was renamed"
        #expect(Problem.stoppedUpload(.node(error), ImportProgress()).hasPrefix(error.detail))
    }

    @Test(arguments: [ErrorCode.unavailable, .denied, .refused])
    func anUnknownOutcomeIsToldUnderTheSameStatus(_ code: ErrorCode) {
        var first = Problem(code, detail: "nothing was written")
        first.written = 7
        let told = first.ofUnknownUpload
        #expect(told.status == first.status && told.written == 7)
        #expect(told.number == (code == .unavailable ? ErrorCode.outcomeUnknown : code).rawValue)
        #expect(told.detail?.contains("not known") == true && told.detail?.contains("nothing") == false)
    }
}
