using System.Runtime.CompilerServices;
using Kho.Calls;
using Kho.Wire;

namespace Kho;

public partial class KhoCaller
{
    /// <summary>Returns a record, or null if it does not exist or this caller may not see it.</summary>
    /// <param name="dataset">The dataset's code.</param>
    /// <param name="key">The record's key.</param>
    /// <param name="fields">The fields to read. Null means all visible ones.</param>
    /// <param name="cancellationToken">Ends the call, also at the node.</param>
    public virtual Task<KhoRecord?> GetAsync(
        string dataset, string key, IReadOnlyList<string>? fields = null,
        CancellationToken cancellationToken = default) =>
        Call.RunAsync(
            Settings, "get", dataset, call => new Lookup(dataset, key, fields).RunAsync(call), cancellationToken);

    /// <summary>Returns a record or null for each key, in the order of the keys.</summary>
    /// <remarks>More than 1,024 keys, or large records, are read in several steps and so at several moments.</remarks>
    public virtual Task<IReadOnlyList<KhoRecord?>> GetManyAsync(
        string dataset, IEnumerable<string> keys, IReadOnlyList<string>? fields = null,
        CancellationToken cancellationToken = default) =>
        Call.RunAsync(
            Settings, "get_many", dataset, call => new MultiLookup(dataset, keys, fields).ReadAllAsync(call),
            cancellationToken);

    /// <summary>Returns whether a record has these values. A hidden or absent record gives false too.</summary>
    /// <remarks>
    /// The caller needs <see cref="KhoActions.Match"/>, and gives exactly the fields of its agreement; the owner gives
    /// any. Texts are compared without regard to case, spacing and the place of a tone mark. A <see cref="DateTime"/>
    /// at midnight of unspecified kind is a date. The answer is linearizable, whatever the max age.
    /// </remarks>
    public virtual async Task<bool> MatchAsync(
        string dataset, string key, IReadOnlyDictionary<string, object?> values,
        CancellationToken cancellationToken = default) =>
        (await MatchAnswerAsync(dataset, key, values, cancellationToken).ConfigureAwait(false)).IsYes;

    /// <summary>Returns the answer of <see cref="MatchAsync"/> with its id in the disclosure log.</summary>
    public virtual Task<(bool IsYes, long Disclosure)> MatchAnswerAsync(
        string dataset, string key, IReadOnlyDictionary<string, object?> values,
        CancellationToken cancellationToken = default) =>
        Call.RunAsync(
            Settings.Linearizable, "match", dataset, call => new Matching(dataset, key, values).RunAsync(call),
            cancellationToken);

    /// <summary>Streams the selected records in constant memory. Leaving the loop ends the scan at the node.</summary>
    /// <remarks>
    /// The deadline applies to each batch. A scan survives the loss of its node and changes of the catalogue. With
    /// <see cref="KhoQuery.Order"/> it fails with <see cref="KhoErrorCode.InvalidToken"/> if fields or rights change.
    /// </remarks>
    public virtual async IAsyncEnumerable<KhoRecord> ScanAsync(
        string dataset, KhoQuery? query = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using var scan = new Scanning(dataset, query ?? new());
        while (!scan.IsComplete)
        {
            var batch = Call.RunAsync(Settings, "scan", dataset, scan.NextAsync, cancellationToken);
            foreach (var record in await batch.ConfigureAwait(false))
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return record;
            }
        }
    }

    /// <summary>Counts the selected records. The query's fields, order and limit are ignored.</summary>
    public virtual Task<long> CountAsync(
        string dataset, KhoQuery? query = null, CancellationToken cancellationToken = default) =>
        Call.RunAsync(
            Settings, "count", dataset, call => new Counting(dataset, query, "").RunAsync(call), cancellationToken);

    /// <summary>The value of the group whose records withhold the field.</summary>
    public static object Withheld { get; } = Hidden.Withheld;

    /// <summary>Counts the selected records for each value of a field, ascending by value with null first.</summary>
    /// <remarks>
    /// The field is a bool or has a code list. With the right to scan, it may also be a string, int64 or date that is
    /// not personal. Records that withhold it come last, with the value <see cref="Withheld"/>.
    /// </remarks>
    public virtual Task<IReadOnlyList<(object? Value, long Count)>> CountByAsync(
        string dataset, string field, KhoQuery? query = null, CancellationToken cancellationToken = default) =>
        Call.RunAsync(
            Settings, "count_by", dataset,
            call => new Counting(dataset, query, Texts.Name(field, "the field to count by")).GroupsAsync(call),
            cancellationToken);

    /// <summary>Returns one answer of the change feed. It is linearizable, whatever the max age.</summary>
    /// <param name="dataset">The dataset's code.</param>
    /// <param name="position">That of the previous answer. An empty one begins a new copy.</param>
    /// <param name="wait">How long to wait for a change, at most 25 s. The deadline begins after it.</param>
    /// <param name="options">The keys and fields to follow.</param>
    /// <param name="cancellationToken">Ends the wait, also at the node.</param>
    public virtual async Task<KhoChanges> GetChangesAsync(
        string dataset, ReadOnlyMemory<byte> position = default, TimeSpan wait = default,
        KhoWatchOptions? options = null, CancellationToken cancellationToken = default)
    {
        var watch = new Watching(dataset, position, wait, options ?? new());
        var caller = Settings.Linearizable with { Deadline = Settings.Deadline + wait };
        return await Call.RunAsync(caller, "changes", dataset, watch.RunAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Streams the answers of <see cref="GetChangesAsync"/> until it is cancelled or fails.</summary>
    /// <remarks>
    /// Without changes, an empty answer arrives every 25 s. Store its position too, because old positions expire.
    /// </remarks>
    public virtual async IAsyncEnumerable<KhoChanges> WatchAsync(
        string dataset, ReadOnlyMemory<byte> position = default, KhoWatchOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        // An incomplete copy does not wait, so the application learns at once that it has become whole.
        var wait = TimeSpan.Zero;
        while (true)
        {
            var changes = await GetChangesAsync(dataset, position, wait, options, cancellationToken)
                .ConfigureAwait(false);
            position = changes.Position;
            wait = changes.IsWhole ? Limits.WatchWait : TimeSpan.Zero;
            yield return changes;
        }
    }
}
