using Kho.Transport;
using Kho.Wire;

namespace Kho.Calls;

/// <summary>The only path on which requests are sent and retried: connect, bind the token, send, read.</summary>
internal static class Requester
{
    /// <summary>A frame of an answer, and the exchange on which a scan's next batch arrives.</summary>
    public readonly record struct Reply(ReadOnlyMemory<byte> Bytes, Exchange? Exchange)
    {
        public BodyReader Body => new(Bytes);
    }

    /// <summary>Connects and binds if necessary, which sets <see cref="Call.Principal"/>.</summary>
    public static ValueTask<Reply> BindAsync(this Call call) => call.SendAsync(null);

    /// <summary>Returns the answer, after as many attempts as are safe and fit the deadline.</summary>
    /// <param name="call">Who asks, and until when.</param>
    /// <param name="request">What to send, or null to stop after binding.</param>
    /// <param name="exchange">A running scan. The request, which resumes it, is sent only if this fails.</param>
    public static async ValueTask<Reply> SendAsync(this Call call, Request? request, Exchange? exchange = null)
    {
        for (; ; exchange = null)
        {
            var connection = exchange?.Connection;
            var earlierMayHaveWritten = call.MayHaveWritten;
            try
            {
                connection ??=
                    await call.Client.Connector.GetAsync(call.Deadline, call.Cancellation).ConfigureAwait(false);
                call.Node = connection.Address;
                connection.Welcome.RequireFeatures();
                var bound = exchange?.Bound
                    ?? await connection.Handles.GetAsync(call.Token, call.Cancellation).ConfigureAwait(false);
                call.Principal = bound.Principal;
                if (request is null) return default;

                exchange ??= await connection
                    .SendAsync(request.Opcode, request.Encode(bound.Handle), bound, call.Cancellation)
                    .ConfigureAwait(false);
                call.MayHaveWritten |= request.IsWrite;
                return new Reply(await exchange.ReadAsync(call.Cancellation).ConfigureAwait(false), exchange);
            }
            catch (OperationCanceledException)
            {
                exchange?.Connection.Cancel(exchange);
                throw;
            }
            catch (KhoException failure)
            {
                var error = failure.Error;
                if (exchange is not null && error is { IsLocal: false, Retry: not Retry.SameSequence })
                {
                    // This attempt did nothing. Only a final refusal says that of earlier attempts too.
                    call.MayHaveWritten = earlierMayHaveWritten && !error.IsFinal;
                }
                if (connection is not null) error = Recover(call, connection, exchange?.Bound, error);
                // Calls share the failure of a round or a BIND, so each gets an exception of its own.
                if (error.Retry == Retry.Never) throw new KhoException(error);
                await call.BackOffAsync(new KhoException(error)).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Drops the handle or the node that has failed. The result says whether to try again.</summary>
    private static ErrorBody Recover(Call call, Connection connection, Bound? bound, ErrorBody error)
    {
        var connector = call.Client.Connector;
        if (error.Class == ErrorClass.Unauthenticated && bound is not null)
        {
            connection.Handles.Forget(call.Token, bound);
        }
        switch (error)
        {
            case { Code: KhoErrorCode.UnknownHandle }:
                // If the token itself has expired, the next BIND is refused.
                return error with { Retry = Retry.Later };
            case { Code: KhoErrorCode.Unauthenticated } when error.Detail.Contains(" was revoked"):
                if (connector.Files.Reload() == connection.Identity) return error.Adding(connector.Files.Fault);
                connection.Retire("the certificate was revoked");
                return error with { Retry = Retry.Elsewhere };
            case { Retry: Retry.Elsewhere }:
                connection.Retire(error.English);
                return error;
            case { Retry: Retry.Later, Class: not ErrorClass.Throttled, Code: not KhoErrorCode.LowSpace }:
                connector.LeaveUnavailable(connection, error.English);
                return error;
            default:
                return error;
        }
    }
}
