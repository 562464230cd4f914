using System.Net.Sockets;
using static Kho.Tests.Received;

namespace Kho.Tests;

/// <summary>"Choosing a node" of the protocol.</summary>
internal static class NodeTests
{
    public static async Task AHungNodeIsLeftForALearnedOne()
    {
        using var test = new Fixture(nodes: 2);
        test.Options = test.Options with { Endpoints = [test.Node.Address] };
        test.Node.Others = ["no address", test.Nodes[1].Address];
        await test.PutAsync();
        test.Node.Otherwise = Hold;
        await test.PutAsync();
        Check.Equal("1/2", test.Nodes[1][Opcode.Put][^1].Ticket);
    }

    public static async Task TheOnlyNodeIsDialledAgainAfterItsSilence()
    {
        using var test = new Fixture();
        test.Options = test.Options with { SilenceTimeout = TimeSpan.FromSeconds(1) };
        test.Node.Script(Opcode.Get, Hold);
        test.Node.Script(Opcode.Ping, Hold);
        await test.GetAsync();
        Check.That(test.Node[Opcode.Hello].Length >= 2);
    }

    public static async Task ANodeThatIsDownOrDoesNotGreetIsSkipped()
    {
        using var test = new Fixture(nodes: 3);
        test.Options = test.Options with { ConnectTimeout = TimeSpan.FromSeconds(1) };
        test.Node.Dispose();
        test.Nodes[1].Otherwise = Hold;
        await test.GetAsync();
    }

    public static async Task ADrainedNodeIsLeftForOneOfTheSameCluster()
    {
        using var test = new Fixture(nodes: 3);
        test.Nodes[1].Cluster = Guid.NewGuid();
        test.Node.Script(Opcode.Get, get =>
        {
            get.GoAway();
            get.Answer();
        });
        await test.ReadUntilAsync(() => test.Nodes[2][Opcode.Get].Length > 0);
        Check.Equal(0, test.Nodes[1][Opcode.Bind].Length);
    }

    public static async Task AnImpairedNodeIsLeftAndPreferredAgainLater()
    {
        using var test = new Fixture(nodes: 3);
        test.Node.IsImpaired = true;
        test.Nodes[1].IsImpaired = true;
        await test.ReadUntilAsync(() => test.Nodes[2][Opcode.Get].Length > 0);
        Check.Equal(0, test.Nodes[1][Opcode.Bind].Length);
        test.Nodes[1].IsImpaired = false;
        test.Connector.Maintain(Clock.Now + TimeSpan.FromMinutes(6));
        await test.ReadUntilAsync(() => test.Nodes[1][Opcode.Get].Length > 0);
    }

    public static void FailuresAndMovesAreRememberedForAMinute()
    {
        var choice = new NodeChoice(["a:1", "b:1", "c:1"], spread: false);
        choice.Failed("b:1", At(1));
        choice.Failed("a:1", At(2));
        choice.LeftSilentNode(At(2));
        Check.Lists("c:1 b:1 a:1", choice.Order(At(3)));
        Check.Lists("a:1 b:1 c:1", choice.Order(At(63)));
        Check.Equal((At(0.5), At(0.25)), (choice.Overdue(At(3)), choice.Overdue(At(63))));
    }

    public static void ABusyNodeIsNotSilent()
    {
        var liveness = new Liveness(At(4));
        Silence After(double seconds) => liveness.Check(At(seconds), At(0.25));
        Check.Lists("None Ping None", [After(0.2), After(0.3), After(0.5)]);
        liveness.Reset(At(0.5));
        liveness.Uploading(2_000_000, At(0.5));
        Check.Lists("Ping None TryOthers Close", [After(1), After(2), After(3), After(5)]);
    }

    public static async Task AReaderOutOfMemoryEndsItsConnection()
    {
        using var test = new Fixture();
        using var greeting = new MemoryStream();
        new Received(test.Node, greeting, "", new Frame(Opcode.Hello, 0, 0, default)).Answer();
        var connection = new Connection(new ExhaustedStream(greeting.ToArray()), At(4))
        {
            Address = "",
            Authority = "",
            Identity = test.Connector.Files.Reload(),
        };
        await connection.GreetAsync(default, default);
        await Check.UntilAsync(() => connection.IsClosed);
    }

    public static void SocketsHaveKeepalive()
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        Dialer.Configure(socket);
        Check.That(socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive) is not 0);
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private sealed class ExhaustedStream(byte[] bytes) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            Position < Length ? base.ReadAsync(buffer, cancellationToken) : throw new InsufficientMemoryException();
    }
}
