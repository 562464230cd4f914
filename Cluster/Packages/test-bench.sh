# Part of `test`, which sources this: a tester measures the cluster from a machine without the authority's key.
# shellcheck shell=bash disable=SC2154 # `test` sets $base, $kho, $machines and $scratch

say "kho-bench as an ordinary user, with the package's workloads"
machine tester "$base"
expect on tester useradd --create-home binh
as_tester() { on tester runuser --login binh --command "$1"; }
expect as_tester 'kho-bench prepare --out bench'
expect env PATH="$(dirname "$kho"):$PATH" sh "$machines/tester/home/binh/bench/administrator.sh" certificates
expect on tester chown -R binh /home/binh/bench
until_done as_tester "kho-bench load --endpoints $KHO_ENDPOINTS --records 10000"
expect as_tester "kho-bench run --endpoints $KHO_ENDPOINTS --workload mixed-95-5 --shape 4x4 --seconds 1 --warm-up 0 --out result"
[ -s "$machines/tester/home/binh/result/report.html" ] || failed "kho-bench wrote no report"
expect as_tester "kho-bench clean --endpoints $KHO_ENDPOINTS"
power_off tester
