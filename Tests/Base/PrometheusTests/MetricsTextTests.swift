import Core
import Prometheus
import Testing

@Suite struct MetricsTextTests {
    @Test func helpAndLabelsAreEscaped() {
        var page = MetricsText()
        page.add("a", .gauge, "\"b\"\\\n", [([("c", "\"d\"\\\n"), ("e", "f")], 1.5)])
        #expect(
            page.text == #"""
                # HELP a "b"\\\n
                # TYPE a gauge
                a{c="\"d\"\\\n",e="f"} 1.5

                """#)
    }

    @Test func aFamilyWithoutSamplesIsLeftOutUnlessItIsAskedFor() {
        var page = MetricsText()
        let none: [(labels: MetricsText.Labels, value: Int)] = []
        page.add("a", .counter, "A.", none)
        page.add("b", .counter, "B.", none, evenIfEmpty: true)
        #expect(page.text == "# HELP b B.\n# TYPE b counter\n")
    }

    @Test func aHistogramOfTimesIsCumulativeAndInSeconds() {
        var (page, times) = (MetricsText(), TimeHistogram())
        times.add(nanoseconds: 250_000_000, count: 2)
        times.add(nanoseconds: 6_000_000_000)
        page.add("a", "A.", [([("b", "c")], times)])
        #expect(page.text.hasPrefix("# HELP a A.\n# TYPE a histogram\na_bucket{b=\"c\",le=\"0.0001\"} 0\n"))
        #expect(
            page.text.hasSuffix(
                """
                a_bucket{b="c",le="0.1"} 0
                a_bucket{b="c",le="0.25"} 2
                a_bucket{b="c",le="0.5"} 2
                a_bucket{b="c",le="1"} 2
                a_bucket{b="c",le="5"} 2
                a_bucket{b="c",le="+Inf"} 3
                a_sum{b="c"} 6.5
                a_count{b="c"} 3

                """))
    }
}
