using System.Text.Json;
using static Kho.Tests.Received;
using Fields = System.Collections.Generic.Dictionary<string, object?>;

namespace Kho.Tests;

/// <summary>Questions that a node answers with yes or no.</summary>
internal static class MatchTests
{
    public static void ValuesBecomeTheTextsThatANodeReads()
    {
        object?[] values =
        [
            null, true, -7, 100.0, 12.500m, new DateOnly(990, 4, 30), new DateTime(1990, 4, 30),
            new DateTimeOffset(1990, 4, 30, 0, 0, 0, TimeSpan.FromHours(7)), new byte[] { 0, 255 },
            new List<string> { "a", "b" }, JsonSerializer.Deserialize<JsonElement>("1.50"),
        ];
        Check.Lists(
            " true -7 100 12.5 0990-04-30 1990-04-30 1990-04-29T17:00:00Z 00ff a|b 1.5",
            values.Select(value => ValueEncoder.Text("field", value)));
        object[] refused =
        [
            new string('x', 1_001), new List<string> { "x|y" }, double.NaN, new DateTime(1990, 4, 30, 8, 0, 0),
            KhoCaller.Withheld,
        ];
        foreach (var value in refused) Check.Fails(KhoErrorCode.InvalidRequest, () => ValueEncoder.Text("f", value));
    }

    public static async Task AQuestionNamesUndescribedFieldsAndIsAnsweredOnce()
    {
        using var test = new Fixture();
        test.Node.Script(Opcode.Match, ChangeAndSayYes, Refusal(KhoErrorCode.KeyStopped, ErrorClass.Throttled));
        var values = new Fields { ["other"] = "x" };
        await Check.FailsAsync(KhoErrorCode.InvalidRequest, test.Client.MatchAsync("shops", "1", new Fields()));
        Check.Equal((true, 99L), await test.Client.MatchAnswerAsync("shops", "1", values));
        await Check.FailsAsync(KhoErrorCode.KeyStopped, test.Client.MatchAsync("shops", "1", values));
        Check.Equal(2, test.Node[Opcode.Match].Length);

        static void ChangeAndSayYes(Received question)
        {
            question.Node.FieldNumber++;
            question.Reply(new BodyWriter().I64(9).I64(++question.Node.Policy).I64(0).I64(99).Bool(true));
        }
    }
}
