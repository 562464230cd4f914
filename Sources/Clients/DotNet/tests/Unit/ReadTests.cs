using static Kho.Tests.Received;

namespace Kho.Tests;

/// <summary>Reads of several steps, and reads under a changing catalogue.</summary>
internal static class ReadTests
{
    public static async Task AScanContinuesWithANewHandleAndANewConnection()
    {
        using var test = new Fixture();
        test.Node.Script(
            Opcode.Scan,
            scan => scan.Batch(Progress.More, "a", "b").Refuse(KhoErrorCode.UnknownHandle, ErrorClass.Unauthenticated),
            scan => scan.Batch(Progress.More, "c"),
            scan => scan.Batch(Progress.Paused, "d"));
        test.Node.Otherwise = request =>
        {
            if (request.Frame.Opcode == Opcode.ScanCredit && test.Node[Opcode.Scan].Length == 2) Drop(request);
            else request.Answer();
        };
        Check.Lists("a b c d", await test.ScanAsync(new() { Limit = 4 }));
        Check.Lists("/4/ /2/afterb /1/afterc", test.Node[Opcode.Scan].Select(scan => scan.Start));
        Check.Lists("1 2 3", test.Node[Opcode.Scan].Select(scan => scan.Handle));
    }

    public static async Task OnlyAScanByKeySurvivesChangedFields()
    {
        using var test = new Fixture();
        test.Node.Script(Opcode.Scan, ChangeMidway, scan => scan.Batch(Progress.Complete, "a", "b"), ChangeMidway);
        Check.Lists("a b", await test.ScanAsync());
        Check.Lists("/0/ a/0/", test.Node[Opcode.Scan].Select(scan => scan.Start));
        await Check.FailsAsync(KhoErrorCode.InvalidToken, test.ScanAsync(new() { Order = "name" }));

        static void ChangeMidway(Received scan)
        {
            scan.Batch(Progress.More, "a");
            scan.Node.Policy++;
            scan.Node.FieldNumber++;
            scan.Batch(Progress.More, "misread");
        }
    }

    public static async Task AnIdleScanReturnsItsStreamAndContinues()
    {
        using var test = new Fixture();
        test.Node.Script(Opcode.Scan, scan => scan.Batch(0, "a").Batch(0, "b").Batch(0, "c").Batch(0, "d"));
        test.Node.Script(Opcode.ScanCredit, _ => test.Node[Opcode.Scan][0].Batch(Progress.More, "e"));
        var keys = new List<string>();
        await foreach (var record in test.Client.ScanAsync("shops"))
        {
            keys.Add(record.Key);
            await test.GetAsync();
            test.Connector.Maintain(Clock.Now + TimeSpan.FromMinutes(1));
        }
        Check.Lists("a b c d e", keys);
        Check.Lists("/0/ /0/aftere", test.Node[Opcode.Scan].Select(scan => scan.Start));
        Check.Equal((1, 1), (test.Node[Opcode.ScanCredit].Length, test.Node[Opcode.Cancel].Length));
    }

    public static async Task ACancelNeverHitsTheNextRequestOfItsStream()
    {
        using var test = new Fixture();
        var owners = new Dictionary<uint, Opcode>();
        var strays = 0;
        test.Node.Streams = 2;
        test.Node.Otherwise = request =>
        {
            var (opcode, _, stream, _) = request.Frame;
            if (opcode is not (Opcode.Cancel or Opcode.ScanCredit)) owners[stream] = opcode;
            else if (owners[stream] != Opcode.Scan) strays++;
            if (opcode == Opcode.Scan) request.Batch(Progress.More, "a");
            // The scan's last frame races with its CANCEL.
            _ = Task.Run(request.Answer);
        };
        await test.GetAsync();
        await Parallel.ForAsync(0, 3_000, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (key, stop) =>
        {
            await foreach (var record in test.Client.ScanAsync("shops", null, stop)) break;
            Check.Equal($"{key}", (await test.Client.GetAsync("shops", $"{key}", null, stop))?.Get<string>("name"));
        });
        Check.Equal((0, 1), (strays, test.Node[Opcode.Hello].Length));
    }

    public static async Task LeavingAScanOrAWatchCancelsIt()
    {
        using var test = new Fixture();
        using var cancellation = new CancellationTokenSource();
        test.Node.Script(Opcode.Scan, scan => scan.Batch(Progress.More, "a"));
        await foreach (var record in test.Client.ScanAsync("shops")) break;

        test.Node.Script(Opcode.Watch, watch => watch.Answer(), _ => cancellation.CancelAfter(0));
        await using var feed = test.Client.WatchAsync("shops").GetAsyncEnumerator(cancellation.Token);
        Check.That(await feed.MoveNextAsync() && feed.Current.IsWhole);
        await Check.ThrowsAsync<OperationCanceledException>(feed.MoveNextAsync().AsTask());
        Check.That(test.Node[Opcode.Watch][1].Frame.Body.Span.EndsWith("at1"u8));
        await test.GetAsync();
        Check.Lists("1 2", test.Node[Opcode.Cancel].Select(cancel => cancel.Frame.Stream));
        Check.Equal(3u, test.Node[Opcode.Get][0].Frame.Stream);
    }

    public static async Task ACountStartsAgainWhenItsTokenEnds()
    {
        using var test = new Fixture();
        test.Node.Script(
            Opcode.Count,
            count => count.Reply(count.Info.I64(100).String16("more")),
            Refusal(KhoErrorCode.InvalidToken, ErrorClass.Invalid),
            count => count.Reply(count.Info.I64(20).String16("more")));
        Check.Equal(23, await test.Client.CountAsync("shops"));
    }

    public static async Task UnansweredKeysAreAskedAgain()
    {
        using var test = new Fixture();
        Check.Equal(3, (await test.Client.GetManyAsync("shops", ["a", "b", "c"])).Count);
        Check.Lists("3 2 1", test.Node[Opcode.MultiGet].Select(request => request.Rest.U16()));
    }

    public static async Task ADescriptionIsKeptUntilThePolicyChanges()
    {
        using var test = new Fixture();
        await test.GetAsync();
        await test.GetAsync();
        test.Node.Policy++;
        test.Node.FieldNumber++;
        Check.Equal("1", (await test.GetAsync())?.Get<string>("name"));
        Check.Equal(2, test.Node[Opcode.Describe].Length);
    }

    public static async Task PausesAndLapsesAreExplained()
    {
        using var test = new Fixture();
        var summary = new BodyWriter().String16("").Raw(new byte[40]).I64(1).I64(2).String16("").Bool(true).Body;
        void Paused(Received request) => request.Reply(Field(
            request.Description().U16(0).U16(1).U32(7).Bytes32(summary.Span).U16(0)
                .U16(1).U32(7).String16("noon").U8(0).U16(1), 2, "owner"));
        test.Node.Script(Opcode.Describe, Paused, Paused, lapse => lapse.Reply(lapse.Info.Raw(new byte[15]).U8(2)));
        test.Node.Script(Opcode.Get, Refusal(KhoErrorCode.Paused, ErrorClass.Denied, detail: "until noon"));

        var error = await Check.FailsAsync(KhoErrorCode.Paused, test.Client.GetAsync("shops", "1", ["owner"]));
        Check.That(error.Message.Contains("until noon") && test.Node[Opcode.Get].Length == 1);
        // During a pause, even a successful read is followed by DESCRIBE.
        error = await Check.FailsAsync(KhoErrorCode.Denied, test.GetAsync());
        Check.That(error.Message.Contains("is suspended"));
    }
}
