namespace Kho.Wire;

/// <summary>The kinds of frames on the client port (protocol, section 6).</summary>
internal enum Opcode : byte
{
    Hello = 0x01,
    Bind = 0x02,
    Ping = 0x03,
    Cancel = 0x04,
    OpenSession = 0x05,
    Describe = 0x06,
    Get = 0x10,
    MultiGet = 0x11,
    Scan = 0x12,
    ScanCredit = 0x13,
    Count = 0x14,
    Match = 0x15,
    Put = 0x20,
    Update = 0x21,
    Delete = 0x22,
    Batch = 0x23,
    Watch = 0x30,
    Steward = 0x41,
    Welcome = 0x81,
    Bound = 0x82,
    Pong = 0x83,
    Session = 0x85,
    Description = 0x86,
    Record = 0x90,
    Records = 0x91,
    ScanBatch = 0x92,
    Counted = 0x94,
    Matched = 0x95,
    Written = 0xA0,
    Changes = 0xB0,
    StewardReply = 0xC1,
    GoAway = 0xE0,
    Error = 0xFF,
}

/// <summary>The bits of HELLO and WELCOME that this client needs.</summary>
[Flags]
internal enum Features : ulong
{
    None = 0,
    Watch = 1,
    OrdersAndGroups = 2,
    Erasure = 4,
    Words = 8,
    Alphabet = 16,
    All = Watch | OrdersAndGroups | Erasure | Words | Alphabet,
}
