using Kho.Wire;

namespace Kho.Calls;

/// <summary>A read that depends on a dataset's description, and is repeated if that proves outdated.</summary>
/// <remarks>So no answer is read by names that have moved, and no refusal rests on an old description.</remarks>
internal abstract class DatasetRead<T>(string code)
{
    private Described? _described;

    /// <summary>The filter as it is sent, to be cited if a node refuses it.</summary>
    protected virtual string Filter => "";

    /// <summary>Whether an answer is read by the description. If not, it is never asked for again.</summary>
    protected virtual bool ReadsFields => true;

    public async ValueTask<T> RunAsync(Call call)
    {
        var descriptions = call.Client.Descriptions;
        _described ??= await descriptions.GetAsync(call, code).ConfigureAwait(false);
        while (true)
        {
            var used = _described;
            (T Value, Info? Info) answer;
            try
            {
                answer = await AskAsync(call, used.Dataset).ConfigureAwait(false);
            }
            catch (KhoException refusal) when (refusal.DependsOnDescription)
            {
                _described = await descriptions.RefreshAsync(call, code, refusal).ConfigureAwait(false);
                if (!_described.Dataset.HasLayoutOf(used.Dataset)) continue;
                if (refusal.Error is { IsLocal: true, FieldName: { } name }) throw _described.Dataset.Missing(name);
                throw new KhoException(refusal.Error.Citing(Filter));
            }
            var isCurrent = answer.Info?.PolicyIndex == used.PolicyIndex && call.Principal == used.Principal;
            if (!ReadsFields || (isCurrent && !used.Dataset.HasPause)) return answer.Value;
            _described = await descriptions.RefreshAsync(call, code).ConfigureAwait(false);
            if (_described.Dataset.HasLayoutOf(used.Dataset)) return answer.Value;
        }
    }

    /// <summary>Reads by this description. Without an info in the result, the description is always checked.</summary>
    protected abstract ValueTask<(T Value, Info? Info)> AskAsync(Call call, KhoDataset dataset);
}
