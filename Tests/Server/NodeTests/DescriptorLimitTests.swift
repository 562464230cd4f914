import Testing

@testable import NodeFiles

@Suite struct DescriptorLimitTests {
    @Test(arguments: [
        (1_024, 3, 768), (16_384, 3, 16_128), (4_096, 65, 3_644), (300, 3, 75), (Int.max, 3, Int.max - 256),
    ])
    func theNodeKeepsItsOwn(_ limit: Int, _ loops: Int, _ clients: Int) {
        #expect(DescriptorLimit.clientConnections(within: limit, eventLoops: loops) == clients)
    }
}
