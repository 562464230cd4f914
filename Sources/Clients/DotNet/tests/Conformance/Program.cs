// Does the steps that every client is given, as Sources/Clients/Conformance/README.md describes.
using System.Text.Json;
using System.Text.Json.Nodes;
using Kho;
using Kho.Conformance;

var settings = JsonNode.Parse(File.ReadAllText(args[0]))!;
var directory = Path.GetDirectoryName(Path.GetFullPath(args[0]))!;
var clients = new Dictionary<string, KhoClient>();
var callers = settings["callers"]!.AsObject().ToDictionary(each => each.Key, each => CallerFor(each.Value!));

using var input = new StreamReader(Console.OpenStandardInput());
while (input.ReadLine() is { } line)
{
    var step = JsonNode.Parse(line)!;
    Console.WriteLine(JsonSerializer.Serialize(await Step.AnswerAsync(callers[(string)step["as"]!], step, default)));
}
foreach (var client in clients.Values) client.Dispose();

KhoCaller CallerFor(JsonNode caller)
{
    var certificate = Path.Combine(directory, (string)caller["certificate"]!);
    var client = clients[certificate] = clients.GetValueOrDefault(certificate) ?? new KhoClient(new()
    {
        Endpoints = settings["endpoints"].Deserialize<string[]>()!,
        CertificatePath = certificate,
        KeyPath = Path.Combine(directory, (string)caller["key"]!),
        AuthorityPath = Path.Combine(directory, (string)settings["authority"]!),
        Deadline = TimeSpan.FromSeconds((double)settings["deadline"]!),
        ProgramName = "conformance",
    });
    return (string?)caller["token"] switch
    {
        null => client,
        "anonymous" => client.AsAnonymous(),
        var token => client.As(token),
    };
}
