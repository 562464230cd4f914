using Kho.Wire;

namespace Kho.Calls;

/// <summary>One atomic write (protocol, section 12).</summary>
/// <remarks>
/// <see cref="Requester"/> repeats it under one sequence number. It gets a new number, and is built from its names
/// again, only if no attempt can have taken effect.
/// </remarks>
internal sealed class Writing(Call call, KhoWrite[] writes)
{
    private readonly Dictionary<string, Described> _described = [];

    /// <summary>Returns the log index at which the write took effect.</summary>
    public async ValueTask<long> RunAsync()
    {
        if (writes.Length is 0 or > Limits.BatchOperations) throw Errors.Invalid("a batch has 1 to 4,096 writes");
        foreach (var code in writes.Select(write => write.Dataset).Distinct())
        {
            _described[code] = await call.Client.Descriptions.GetAsync(call, code).ConfigureAwait(false);
        }
        while (true)
        {
            try
            {
                return await SendAsync().ConfigureAwait(false);
            }
            catch (KhoException refusal) when (!call.MayHaveWritten)
            {
                if (refusal.Code == KhoErrorCode.CatalogueChanged || refusal.Error.Class == ErrorClass.SessionEnded)
                {
                    await call.BackOffAsync(refusal).ConfigureAwait(false);
                    await RefreshAsync(refusal).ConfigureAwait(false);
                }
                else if (!refusal.DependsOnDescription || !await RefreshAsync(refusal).ConfigureAwait(false))
                {
                    throw new KhoException(WithFieldName(refusal.Error));
                }
            }
        }
    }

    private async ValueTask<long> SendAsync()
    {
        var operations = Array.ConvertAll(writes, write => write.Resolve(_described[write.Dataset].Dataset));
        var describedAt = _described.Values.Min(described => described.PolicyIndex);
        var session = call.Client.SessionOf(call.Principal);
        var ticket = await session.BeginAsync(call).ConfigureAwait(false);
        try
        {
            var request = Request.Write(new(call.Context), ticket.Session, ticket.Sequence, operations, describedAt);
            var written = Written.Read((await call.SendAsync(request).ConfigureAwait(false)).Body);
            return written.Index;
        }
        catch (KhoException refusal) when (refusal.Error.Class == ErrorClass.SessionEnded)
        {
            session.Discard(ticket);
            throw;
        }
        finally
        {
            session.Finish(ticket);
        }
    }

    /// <summary>Describes all datasets again, and returns whether the fields of one have changed.</summary>
    private async ValueTask<bool> RefreshAsync(KhoException refusal)
    {
        var hasChanged = false;
        foreach (var (code, old) in _described.ToArray())
        {
            _described[code] = await call.Client.Descriptions.RefreshAsync(call, code, refusal).ConfigureAwait(false);
            hasChanged |= !_described[code].Dataset.HasLayoutOf(old.Dataset);
        }
        return hasChanged;
    }

    private ErrorBody WithFieldName(ErrorBody error)
    {
        if (error.Field == 0 || writes.ElementAtOrDefault(error.Operation ?? 0) is not { } write) return error;
        var fields = _described[write.Dataset].Dataset.Fields;
        return error with { FieldName = fields.FirstOrDefault(field => field.Number == error.Field)?.Name };
    }
}
