import Core
import Testing

@testable import Tokens

@Suite struct VectorTests {
    /// A second time it comes from what was kept, and is judged the same.
    @Test(arguments: Vectors.shared.tokens)
    func tokensOfOtherLibrariesAreJudged(_ vector: Vectors.Vector) throws {
        let world = try World()
        var verifier = TokenVerifier(entriesMax: 10)
        for _ in 0..<2 {
            #expect(
                try world.verdict(&verifier, Array(vector.token.utf8), from: vector.gateway, at: vector.at)
                    == vector.verdict)
        }
    }

    @Test func everyRuleRefusesSomething() {
        let rules = Set(Vectors.shared.tokens.compactMap(\.verdict.number))
        #expect(rules == Set(TokenRule.allCases.map(\.rawValue)))
    }
}
