namespace Kho;

/// <summary>The error numbers of KHO/1, which never change: 3001 is KHO-3001.</summary>
public enum KhoErrorCode
{
    /// <summary>The bytes are not a frame of KHO/1.</summary>
    BadFrame = 1001,
    /// <summary>The frame was damaged on its way.</summary>
    BadChecksum = 1002,
    /// <summary>The frame is larger than the receiver takes.</summary>
    FrameTooLarge = 1003,
    /// <summary>No version of the protocol is common to both sides.</summary>
    UnsupportedVersion = 1004,
    /// <summary>The frame requires something that the receiver does not know.</summary>
    UnsupportedFlag = 1005,
    /// <summary>The kind of frame is unknown on this port.</summary>
    UnknownOpcode = 1006,
    /// <summary>The frame is not allowed at this point of the connection.</summary>
    OutOfOrder = 1007,
    /// <summary>The frame's body is malformed.</summary>
    BadBody = 1008,
    /// <summary>The stream still has a request under way.</summary>
    StreamInUse = 1009,
    /// <summary>The request is not supported by this version.</summary>
    Unsupported = 1010,
    /// <summary>The connection took too long.</summary>
    TooSlow = 1011,
    /// <summary>The caller is not known.</summary>
    Unauthenticated = 2001,
    /// <summary>The principal handle is not one of this connection.</summary>
    UnknownHandle = 2002,
    /// <summary>The caller has no right to do this.</summary>
    Denied = 2003,
    /// <summary>There is no such record.</summary>
    NotFound = 2004,
    /// <summary>Sharing is paused.</summary>
    Paused = 2005,
    /// <summary>The record is not in the state that the condition asks for.</summary>
    Conflict = 3001,
    /// <summary>A value breaks a rule of the dataset's schema.</summary>
    SchemaViolation = 3002,
    /// <summary>The filter is not a valid condition.</summary>
    InvalidCondition = 3003,
    /// <summary>The page token is not valid for this request.</summary>
    InvalidToken = 3004,
    /// <summary>The request is not valid.</summary>
    InvalidRequest = 3005,
    /// <summary>The request or its answer is too large.</summary>
    TooLarge = 3006,
    /// <summary>The change is refused.</summary>
    Refused = 3007,
    /// <summary>The dataset does not keep its changes.</summary>
    NoChanges = 3008,
    /// <summary>No index serves this order.</summary>
    NoIndex = 3009,
    /// <summary>Another record has this value, which must be unique.</summary>
    Duplicate = 3010,
    /// <summary>The catalogue has changed since the dataset was described.</summary>
    CatalogueChanged = 3011,
    /// <summary>The agreement requires a case number.</summary>
    CaseRequired = 3015,
    /// <summary>Too many requests at a time.</summary>
    Throttled = 4001,
    /// <summary>The agreement's daily limit of records is reached.</summary>
    LimitReached = 4002,
    /// <summary>Too many questions about this key were answered with no today.</summary>
    KeyStopped = 4004,
    /// <summary>The node cannot reach enough of the cluster to answer.</summary>
    Unavailable = 5001,
    /// <summary>The node's copy is older than the request allows.</summary>
    Stale = 5002,
    /// <summary>The node takes no new requests on this connection.</summary>
    GoingAway = 5003,
    /// <summary>The node is shutting down.</summary>
    ShuttingDown = 5004,
    /// <summary>It is not known whether the write took effect.</summary>
    OutcomeUnknown = 5005,
    /// <summary>The cluster is short of room for this write.</summary>
    LowSpace = 5006,
    /// <summary>The cluster is closed, because it may have lost erasures and revocations.</summary>
    Closed = 5007,
    /// <summary>The session has ended.</summary>
    SessionEnded = 6001,
    /// <summary>The sequence number is too old for its answer to be known.</summary>
    SequenceTooOld = 6002,
    /// <summary>The request was cancelled.</summary>
    Cancelled = 9001,
    /// <summary>The node met a fault of its own.</summary>
    Internal = 9002,
}
