# shellcheck shell=bash
# An urgent pause over HTTP holds as soon as its request returns.
pause() {
    curl -sS --fail -H "X-JWT-Assertion: $(cat owner.jwt)" --json "$1" \
        http://127.0.0.1:8080/v1/agreements/thue-bdd9179a/pause
}

pause '{"urgent": true, "until": "'"$(date -d '+30 days' +%F)"'", "reason": "Sự cố"}'
{ kho get ho-kinh-doanh 2400000001 --context thue 2>&1 || true; } | grep KHO-2005
pause '{"cancel": true}'
