import Harness
import Testing

/// The pages after Yên Thế has become a part of Tân Yên.
@Suite(.serialized, StewardOffice.Scope()) struct SuccessorPageTests {
    @Test func aRetiredCodeCountsAsItsSuccessorAndStaysInItsRecord() async throws {
        let office = try StewardOffice.shared()
        try office.apply(
            """
            - {kind: principal, agency: owner, code: owner, clerk: true}
            - {kind: dataset, code: mau, owner: owner, class: sharedOnRequest, fields: [
                {name: ten, kind: string, sensitivity: internal},
                {name: xa, kind: string, sensitivity: internal, codeList: xa}]}
            """)
        try office.load("mau", ["key,ten,xa", "A1,An,yen-the", "A2,Ba,tan-yen", "A3,Ca,viet-yen"])
        try office.apply("{kind: codeList, code: xa, successors: {yen-the: tan-yen}}")
        let clerk = try await office.clerk("owner", records: "write")
        let path = "/en/datasets/mau/"

        let table = try await clerk.open(path + "records")
        #expect(table.text.contains("Tân Yên yen-the") && !table.text.contains("Yên Thế"), "\(table.text)")
        #expect(try await table.follow("Tân Yên 2").rows().count == 2)
        for query in ["f.xa=yen-the", "q=tan+yen"] {
            #expect(try await clerk.open(path + "records?" + query).rows().map { $0[0] } == ["A1", "A2"])
        }
        #expect(try await clerk.get(path + "record?key=A1").links.contains { $0.hasSuffix("xa/record?key=tan-yen") })
        #expect(try await clerk.get(path + "records.csv").html.contains("yen-the"))

        try office.agreement("merged")
        let editor = try await clerk.open("/en/agreements/merged/approve").press("add", ["new": ["commune"]])
        #expect(editor.text.contains("Tân Yên (tan-yen)") && !editor.text.contains("yen-the"))

        let other = try await clerk.open(path + "edit?key=A3")
        #expect(!other.page.html.contains("yen-the"))
        #expect(try await other.press("check", ["f2": ["yen-the"]]).faults == ["f2"])
        let form = try await clerk.open(path + "edit?key=A1")
        #expect(form["f2"] == ["yen-the"] && form.text.contains("Tân Yên (tan-yen), under the retired code yen-the"))
        try await form.check(["f1": ["Anh"]]).commit()
        let changed = try await clerk.open(path + "edit?key=A1")
        #expect(changed["f1"] == ["Anh"] && changed["f2"] == ["yen-the"])
    }
}
