using Kho.Wire;

namespace Kho.Transport;

/// <summary>What a received frame means to its connection.</summary>
internal enum Arrival { Welcome, Answer, Pong, GoAway, ConnectionError }

/// <summary>The client's state machine of the protocol's section 5, without I/O and without locks.</summary>
/// <remarks>A stream is in use from <see cref="Open"/> until its last frame, also after a CANCEL.</remarks>
internal sealed class ConnectionState
{
    private enum Phase { Greeting, Open, Draining, Closed }

    private readonly Stack<uint> _free = new();
    private bool[] _inUse = [];
    private volatile Phase _phase;

    /// <summary>Whether new requests are accepted. Any thread may read this.</summary>
    public bool IsOpen => _phase == Phase.Open;

    /// <summary>Whether the connection has ended. Any thread may read this.</summary>
    public bool IsClosed => _phase == Phase.Closed;

    public bool IsDrained => _phase == Phase.Draining && InFlight == 0;

    public int InFlight { get; private set; }

    public void Welcomed(int streams)
    {
        _inUse = new bool[streams + 1];
        for (var stream = (uint)streams; stream > 0; stream--) _free.Push(stream);
        _phase = Phase.Open;
    }

    /// <summary>Returns a free stream, or null if there is none or no new request is accepted.</summary>
    public uint? Open()
    {
        if (!IsOpen || !_free.TryPop(out var stream)) return null;
        _inUse[stream] = true;
        InFlight++;
        return stream;
    }

    public void Finish(uint stream)
    {
        _inUse[stream] = false;
        InFlight--;
        _free.Push(stream);
    }

    public void Drain()
    {
        if (IsOpen) _phase = Phase.Draining;
    }

    public void Close() => _phase = Phase.Closed;

    /// <summary>Classifies a frame, or throws if it breaks the protocol.</summary>
    public Arrival Receive(Frame frame)
    {
        if ((frame.Flags & 0xFF) != 0) throw Errors.Broken("an unknown required flag", KhoErrorCode.UnsupportedFlag);
        if (frame.Opcode < Opcode.Welcome || !Enum.IsDefined(frame.Opcode))
        {
            throw Errors.Broken("an unknown kind of answer", KhoErrorCode.UnknownOpcode);
        }
        var arrival = (_phase, frame.Opcode, frame.Stream) switch
        {
            (_, Opcode.Error, 0) => Arrival.ConnectionError,
            (Phase.Greeting, Opcode.Welcome, 0) => Arrival.Welcome,
            (Phase.Greeting or Phase.Closed, _, _) => throw OutOfOrder(),
            (_, Opcode.Pong, 0) => Arrival.Pong,
            (_, Opcode.GoAway, 0) => Arrival.GoAway,
            (_, Opcode.Welcome or Opcode.Pong or Opcode.GoAway, _) => throw OutOfOrder(),
            (_, _, var stream) => stream < _inUse.Length && _inUse[stream] ? Arrival.Answer : throw OutOfOrder(),
        };
        if (arrival == Arrival.GoAway) Drain();
        return arrival;
    }

    private static KhoException OutOfOrder() => Errors.Broken("an unexpected frame", KhoErrorCode.OutOfOrder);
}
