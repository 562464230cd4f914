// The .NET side of Bench/compare-clients.
//   get NODE RECORDS CALLERS SECONDS   prints the GETs a second, after a warm-up of the same length
//   scan NODE RECORDS                  prints the peak resident memory of a scan, in bytes
//   live NODE RECORDS                  prints the largest heap that survives one of 20 collections during a scan
using System.Diagnostics;
using System.Globalization;
using Kho;

using var kho = new KhoClient(new()
{
    Endpoints = [args[1]],
    CertificatePath = "certificates/owner.crt",
    KeyPath = "certificates/owner.key",
    AuthorityPath = "certificates/ca.crt",
});
var numbers = args[2..].Select(text => int.Parse(text, CultureInfo.InvariantCulture)).ToArray();
var records = numbers[0];

if (args[0] == "get")
{
    await RateAsync(callers: numbers[1], seconds: numbers[2]);
    Console.WriteLine(await RateAsync(callers: numbers[1], seconds: numbers[2]));
}
else
{
    var scanned = 0;
    var live = 0L;
    await foreach (var record in kho.ScanAsync("shops", new() { Limit = records }))
    {
        scanned += Verify(record);
        if (args[0] != "live" || scanned % (records / 20) != 0) continue;
        // All batches that the credit allows are there by then.
        await Task.Delay(100);
        live = Math.Max(live, GC.GetTotalMemory(true));
    }
    if (scanned != records) throw new InvalidDataException($"the scan returned {scanned} of {records} records");
    Console.WriteLine(args[0] == "live" ? live : Process.GetCurrentProcess().PeakWorkingSet64);
}

async Task<long> RateAsync(int callers, int seconds)
{
    const int FirstKey = 100_000_000;
    var clock = Stopwatch.StartNew();
    var counts = await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
    {
        var count = 0L;
        while (clock.Elapsed.TotalSeconds < seconds)
        {
            count += Verify(await kho.GetAsync("shops", $"{FirstKey + Random.Shared.Next(records)}"));
        }
        return count;
    }));
    return (long)(counts.Sum() / clock.Elapsed.TotalSeconds);
}

static int Verify(KhoRecord? record) =>
    record?.Get<string>("name") is { Length: > 0 } ? 1 : throw new InvalidDataException("a record has no name");
