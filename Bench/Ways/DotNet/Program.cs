using System.Globalization;
using Kho;

using var kho = new KhoClient(new()
{
    Endpoints = [args[0]],
    CertificatePath = $"{args[1]}/tax.crt",
    KeyPath = $"{args[1]}/tax.key",
    AuthorityPath = $"{args[1]}/ca.crt",
});
using var lines = new StreamReader(Console.OpenStandardInput());
long sheet = 2_000_000_000;
while (lines.ReadLine()?.Split('\t') is { } words)
{
    var limit = int.Parse(words[3], CultureInfo.InvariantCulture);
    var query = new KhoQuery { Order = words[2], Limit = limit > 0 ? limit : null };
    long rows = 0;
    foreach (var argument in words[4..]) rows += await CallAsync(words[0], words[1], query, argument);
    Console.WriteLine(rows);
}

async Task<long> CallAsync(string name, string dataset, KhoQuery query, string argument)
{
    long rows = 0;
    switch (name)
    {
        case "get": return await kho.GetAsync(dataset, argument) is null ? 0 : 1;
        case "many": return (await kho.GetManyAsync(dataset, argument.Split(','))).Count(each => each is not null);
        case "count": return await kho.CountAsync(dataset, query with { Where = argument });
        case "groups": return (await kho.CountByAsync(dataset, "commune")).Sum(group => group.Count);
        case "scan":
            await foreach (var each in kho.ScanAsync(dataset, query with { Where = argument })) rows++;
            return rows;
        case "changes":
            KhoChanges? answer = null;
            do
            {
                answer = await kho.GetChangesAsync(
                    dataset, answer?.Position ?? default, options: new() { Prefix = argument });
                rows += answer.Rows.Count;
            } while (!answer.IsWhole);
            return rows;
        default:
            var keys = argument.Split(',');
            await kho.WriteAsync(keys.Select(
                key => KhoWrite.Update(dataset, key, new Dictionary<string, object?> { ["sheet"] = sheet++ })));
            return keys.Length;
    }
}
