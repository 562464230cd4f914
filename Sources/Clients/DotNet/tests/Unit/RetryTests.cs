using static Kho.Tests.Received;

namespace Kho.Tests;

/// <summary>What all kinds of calls have in common.</summary>
internal static class RetryTests
{
    private static readonly (Opcode Opcode, Func<Fixture, Task> Make)[] Calls =
    [
        (Opcode.Describe, test => test.Client.DescribeAsync()),
        (Opcode.Get, test => test.GetAsync()),
        (Opcode.MultiGet, test => test.Client.GetManyAsync("shops", ["1"])),
        (Opcode.Scan, test => test.ScanAsync()),
        (Opcode.Count, test => test.Client.CountAsync("shops")),
        (Opcode.Watch, test => test.Client.GetChangesAsync("shops")),
        (Opcode.OpenSession, test => test.PutAsync()),
        (Opcode.Put, test => test.PutAsync()),
    ];

    private static readonly (Action<Received> Interrupt, int Connections, int Binds)[] Interruptions =
    [
        (Refusal(KhoErrorCode.Throttled, ErrorClass.Throttled, Retry.Later), 1, 1),
        (Refusal(KhoErrorCode.Unavailable, ErrorClass.Unavailable, Retry.Later), 1, 1),
        (Refusal(KhoErrorCode.UnknownHandle, ErrorClass.Unauthenticated), 1, 2),
        (Refusal(KhoErrorCode.GoingAway, ErrorClass.Unavailable, Retry.Elsewhere), 2, 2),
        (Drop, 2, 2),
        (request => request.Send(new byte[Frame.HeaderBytes]), 2, 2),
        (request => request.Send(request.Info.ToFrame(Opcode.StewardReply, request.Frame.Stream)), 2, 2),
    ];

    public static async Task EveryCallSurvivesEveryInterruption()
    {
        foreach (var (opcode, make) in Calls)
        {
            foreach (var (interrupt, connections, binds) in Interruptions)
            {
                using var test = new Fixture();
                var node = test.Node;
                node.Script(opcode, interrupt);
                await make(test);
                var counts = (node[opcode].Length, node[Opcode.Hello].Length, node[Opcode.Bind].Length);
                Check.Equal((2, connections, binds), counts, $"{opcode}");
            }
        }
    }

    public static async Task FiveHundredCallsSurviveFiveSecondsWithoutAQuorum()
    {
        using var test = new Fixture(nodes: 2);
        var outage = Task.Delay(TimeSpan.FromSeconds(5));
        foreach (var node in test.Nodes)
        {
            node.Streams = 64;
            node.Otherwise = request =>
            {
                if (outage.IsCompleted || request.Frame.Opcode <= Opcode.Cancel) request.Answer();
                else request.Refuse(KhoErrorCode.Unavailable, ErrorClass.Unavailable, Retry.Later);
            };
        }
        await Task.WhenAll(Enumerable.Range(0, 500).Select(number => Calls[number % Calls.Length].Make(test)));
        var connections = test.Nodes.Sum(node => node[Opcode.Hello].Length);
        Check.That(connections <= 40, $"{connections} connections");
        Check.That(test.Nodes.Sum(node => node[Opcode.Bind].Length) <= connections);
    }

    public static async Task AnExpiredTokenIsRefusedAndTheRefusalIsNotKept()
    {
        using var test = new Fixture();
        var caller = test.Client.As("token");
        await caller.GetAsync("shops", "1");
        test.Node.Script(Opcode.Get, Refusal(KhoErrorCode.UnknownHandle, ErrorClass.Unauthenticated));
        test.Node.Script(Opcode.Bind, Refusal(KhoErrorCode.Unauthenticated, ErrorClass.Unauthenticated));
        var error = await Check.FailsAsync(KhoErrorCode.Unauthenticated, caller.GetAsync("shops", "1"));
        Check.Equal((KhoErrorKind.Unauthenticated, 401), (error.Kind, error.HttpStatus));
        await caller.GetAsync("shops", "1");
        Check.Lists("1 1 3", test.Node[Opcode.Get].Select(get => get.Handle));
    }

    public static async Task EachTokenHasItsHandleAndAFullConnectionIsReplaced()
    {
        using var test = new Fixture();
        test.Node.Handles = 2;
        foreach (var token in "abac") await test.Client.As($"{token}").GetAsync("shops", "1");
        Check.Lists("1 2 1 3", test.Node[Opcode.Get].Select(get => get.Handle));
        Check.Equal(2, test.Node[Opcode.Hello].Length);
        Check.Fails(KhoErrorCode.InvalidRequest, () => test.Client.As(""));
    }

    public static async Task CancellingOneCallKeepsASharedBind()
    {
        using var test = new Fixture();
        using var cancellation = new CancellationTokenSource();
        test.Node.Script(Opcode.Bind, Hold);
        var cancelled = test.Client.GetPrincipalAsync(cancellation.Token);
        await Check.UntilAsync(() => test.Node[Opcode.Bind].Length == 1);
        var other = test.GetAsync();
        cancellation.Cancel();
        var error = await Check.ThrowsAsync<OperationCanceledException>(cancelled);
        Check.Equal(cancellation.Token, error.CancellationToken);
        test.Node[Opcode.Bind].Single().Answer();
        await other;
    }

    public static async Task TheDeadlineEndsACall()
    {
        using var test = new Fixture();
        test.Node.Script(Opcode.Get, Hold);
        var caller = test.Client.WithDeadline(TimeSpan.FromMilliseconds(300));
        await Check.FailsAsync(KhoErrorCode.Unavailable, caller.GetAsync("shops", "1"));
    }

    public static async Task DisposingEndsAllCalls()
    {
        using var test = new Fixture();
        test.Node.Streams = 1;
        test.Node.Script(Opcode.Put, Hold);
        var write = test.PutAsync();
        await Check.UntilAsync(() => test.Node[Opcode.Put].Length == 1);
        Task[] waiting = [test.GetAsync(), test.GetAsync(), test.PutAsync(), test.GetAsync()];
        test.Client.Dispose();
        await Check.FailsAsync(KhoErrorCode.OutcomeUnknown, write);
        foreach (var call in waiting) await Check.ThrowsAsync<ObjectDisposedException>(call);
    }

    public static async Task ANodeThatLacksAFeatureGetsNoRequest()
    {
        using var test = new Fixture();
        test.Node.Features = Features.All & ~Features.OrdersAndGroups;
        await Check.FailsAsync(KhoErrorCode.Unsupported, test.Client.CountByAsync("shops", "name"));
    }
}
