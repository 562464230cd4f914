using Kho.Calls;
using Kho.Wire;

namespace Kho;

/// <summary>Reads and writes for one system. It is immutable, thread-safe and cheap to create.</summary>
/// <remarks>
/// A call retries until its deadline, also at other nodes, and then throws <see cref="KhoException"/>. Cancelling it
/// throws <see cref="OperationCanceledException"/>. Keys, values and filters are normalised to Unicode NFC.
/// </remarks>
public partial class KhoCaller
{
    internal KhoCaller(CallerSettings settings) => Settings = settings;

    internal CallerSettings Settings { get; }

    /// <summary>Returns a caller that states a purpose. The disclosure log keeps its first 200 bytes.</summary>
    public KhoCaller WithPurpose(string? purpose) =>
        With(Settings.Context with { Purpose = Texts.Truncate(purpose ?? "", Limits.NameBytes) });

    /// <summary>Returns a caller that states a case number of at most 200 bytes, for the logs.</summary>
    public KhoCaller WithCase(string? number) =>
        With(Settings.Context with { Case = Texts.Bounded(number ?? "", "a case") });

    /// <summary>Returns a caller that names its end user in at most 200 bytes, for the logs.</summary>
    public KhoCaller WithEndUser(string? name) =>
        With(Settings.Context with { EndUser = Texts.Bounded(name ?? "", "an end user") });

    /// <summary>Returns a caller that accepts open data of this age, which a node serves without a quorum.</summary>
    public KhoCaller WithMaxAge(TimeSpan age) => age.TotalMilliseconds is >= 1 and <= uint.MaxValue
        ? With(Settings.Context with { MaxAgeMilliseconds = (uint)age.TotalMilliseconds })
        : throw Errors.Invalid("a max age is 1 ms to 49 days");

    /// <summary>Returns a caller with another <see cref="KhoClientOptions.Deadline"/>.</summary>
    public KhoCaller WithDeadline(TimeSpan deadline) =>
        new(Settings with { Deadline = Limits.CheckTimeout(deadline, "a deadline") });

    /// <summary>Returns whom the cluster takes this caller for: <c>role/agency/system</c>.</summary>
    public Task<string> GetPrincipalAsync(CancellationToken cancellationToken = default)
    {
        return Call.RunAsync(Settings, "principal", null, AskAsync, cancellationToken);

        static async ValueTask<string> AskAsync(Call call)
        {
            await call.BindAsync().ConfigureAwait(false);
            return call.Principal;
        }
    }

    /// <summary>Returns all datasets of which this caller sees something.</summary>
    public Task<IReadOnlyList<KhoDataset>> DescribeAsync(CancellationToken cancellationToken = default) =>
        Call.RunAsync(Settings, "describe", null, Descriptions.FetchAllAsync, cancellationToken);

    /// <summary>Returns a dataset, or null if it does not exist or this caller sees nothing of it.</summary>
    public Task<KhoDataset?> DescribeAsync(string dataset, CancellationToken cancellationToken = default)
    {
        return Call.RunAsync(Settings, "describe", dataset, AskAsync, cancellationToken);

        async ValueTask<KhoDataset?> AskAsync(Call call) =>
            (await Descriptions.FetchAsync(call, dataset).ConfigureAwait(false)).Datasets.FirstOrDefault();
    }

    private KhoCaller With(RequestContext context) => new(Settings with { Context = context });
}
