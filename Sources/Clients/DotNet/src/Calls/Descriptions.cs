using System.Collections.Concurrent;
using Kho.Wire;

namespace Kho.Calls;

/// <summary>A dataset as a principal saw it at a policy index.</summary>
internal sealed record Described(KhoDataset Dataset, string Principal, long PolicyIndex);

/// <summary>Fetches and caches descriptions, by which names become numbers. It is thread-safe.</summary>
/// <remarks>An entry may be outdated. The policy index of each answer reveals that.</remarks>
internal sealed class Descriptions
{
    private readonly ConcurrentDictionary<(string Principal, string Code), Described> _cache = new();

    public static async ValueTask<IReadOnlyList<KhoDataset>> FetchAllAsync(Call call)
    {
        var datasets = new List<KhoDataset>();
        while (true)
        {
            var request = Request.Describe(new(call.Context), "", datasets.LastOrDefault()?.Number ?? 0);
            var page = Description.Read((await call.SendAsync(request).ConfigureAwait(false)).Body);
            datasets.AddRange(page.Datasets);
            if (!page.More || page.Datasets.Length == 0) return datasets;
        }
    }

    public static async ValueTask<Description> FetchAsync(Call call, string code, string? missing = null)
    {
        var request = Request.Describe(new(call.Context), Texts.Name(code, "a dataset's code"), 0, missing);
        return Description.Read((await call.SendAsync(request).ConfigureAwait(false)).Body);
    }

    public async ValueTask<Described> GetAsync(Call call, string code)
    {
        await call.BindAsync().ConfigureAwait(false);
        return _cache.TryGetValue((call.Principal, code), out var cached)
            ? cached
            : await RefreshAsync(call, code).ConfigureAwait(false);
    }

    /// <summary>Describes a dataset again. Throws DENIED if the caller sees nothing of it.</summary>
    public async ValueTask<Described> RefreshAsync(Call call, string code, KhoException? refusal = null)
    {
        var missing = refusal?.LackingDataset == code ? refusal.Field : null;
        var answer = await FetchAsync(call, code, missing).ConfigureAwait(false);
        if (answer.Datasets.Length == 0)
        {
            throw Errors.Denied(answer.Lapse is null
                ? $"there is no dataset {code}, or the caller sees nothing of it"
                : $"the caller's agreement for dataset {code} {answer.Lapse}");
        }
        if (_cache.Count >= Limits.CacheEntries) _cache.TryRemove(_cache.First());
        return _cache[(call.Principal, code)] = new(answer.Datasets[0], call.Principal, answer.Info.PolicyIndex);
    }
}
