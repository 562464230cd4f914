import Core
import KhoClient
import Records
import Testing
import Wire

// A program that was written against the public interface of KhoClient at release f771e61, and goes on compiling. It uses
// every declaration that Tests/Released/f771e61/interface.txt has more than the release before, and switches over every
// new public enum without `default`. Nothing here is ever changed to suit a later build.

/// Only compiled: there is no node here.
func everyCaller(_ client: KhoClient, _ dataset: DatasetID) async throws(KhoError) {
    let system: KhoClient = client.as(.token("a.b.c"))
    let _: KhoReply<UInt64> = try await system.count(dataset)
    let _: KhoIdentity = try await client.as(.anonymous).as(.certificate).identity()
    system.close()
}

/// The types of all new properties, and which can be set. Only compiled.
func everyPropertyOfSummaries() {
    let _: KeyPath<KhoCaller, String> = \.description
    let _: KeyPath<KhoCaller, String> = \.debugDescription
    let _: KeyPath<KhoCaller, Mirror> = \.customMirror
    let _: WritableKeyPath<DatasetDescription, [FieldID]> = \.writeOnly
    let _: WritableKeyPath<DatasetDescription, DatasetSummary?> = \.summary
    let _: WritableKeyPath<DatasetSummary, String> = \.ownerName
    let _: WritableKeyPath<DatasetSummary, DatasetSummary.Figures?> = \.figures
    let _: WritableKeyPath<DatasetSummary, AboutDataset?> = \.about
    let _: WritableKeyPath<DatasetSummary.Figures, UInt64> = \.records
    let _: WritableKeyPath<DatasetSummary.Figures, UInt128> = \.digest
    let _: WritableKeyPath<DatasetSummary.Figures, Int64?> = \.changedAt
    let _: WritableKeyPath<AboutDataset, String?> = \.nameEnglish
    let _: WritableKeyPath<AboutDataset, String?> = \.description
    let _: WritableKeyPath<AboutDataset, String?> = \.descriptionEnglish
    let _: WritableKeyPath<AboutDataset, [String]> = \.keywords
    let _: WritableKeyPath<AboutDataset, AboutDataset.Frequency?> = \.frequency
    let _: WritableKeyPath<AboutDataset, String?> = \.licence
    let _: WritableKeyPath<AboutDataset, String?> = \.contact
}

private func token(_ caller: KhoCaller) -> String? {
    switch caller {
    case .certificate, .anonymous: nil
    case .token(let token): token
    }
}

private func name(_ frequency: AboutDataset.Frequency) -> String {
    switch frequency {
    case .continuous: "continuous"
    case .daily: "daily"
    case .weekly: "weekly"
    case .monthly: "monthly"
    case .quarterly: "quarterly"
    case .semiannual: "semiannual"
    case .annual: "annual"
    case .irregular: "irregular"
    case .never: "never"
    }
}

@Suite struct KhoClientOff771e61 {
    private func conforms<T: Equatable & Sendable>(_: T.Type) {}

    @Test func callersAreValuesThatHideTheirTokens() {
        let caller = KhoCaller.token("a.secret.c")
        #expect(Set([caller, caller, .anonymous, .certificate]).count == 3 && token(caller) == "a.secret.c")
        #expect(!"\(caller) \(String(reflecting: caller))".contains("secret"))
        #expect(Mirror(reflecting: caller).children.isEmpty)
        #expect(Set([RequestContext(), RequestContext()]).count == 1)
        conforms(KhoCaller.self)
    }

    @Test func frequenciesKeepTheirNames() {
        #expect(AboutDataset.Frequency.allCases.allSatisfy { AboutDataset.Frequency(rawValue: name($0)) == $0 })
    }

    @Test func datasetsHaveSummaries() {
        let figures = DatasetSummary.Figures(records: 1, digest: 2, changedAt: 3)
        #expect(figures != DatasetSummary.Figures(records: 1, digest: 2))
        let summary = DatasetSummary(ownerName: "O", figures: figures, about: AboutDataset())
        #expect(summary != DatasetSummary(ownerName: "O"))
        let dataset = DatasetDescription(
            id: DatasetID(1), code: "d", name: "D", owner: "o", keyName: "key", sharing: .open, actions: [.get],
            schema: Schema(version: 1, fields: []), writeOnly: [FieldID(1)], summary: summary)
        #expect(dataset.summary == summary && dataset.writeOnly == [FieldID(1)])
        conforms(DatasetSummary.self)
        conforms(DatasetSummary.Figures.self)
        conforms(AboutDataset.self)
    }
}
