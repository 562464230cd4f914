using System.Reflection;

namespace Kho.Tests;

/// <summary>Runs the public static methods of the classes named …Tests: <c>Kho.Tests CHECKOUT FILTER</c>.</summary>
/// <remarks>The SDK contains no test framework, and the build uses no package feed.</remarks>
internal static class Program
{
    private static readonly TimeSpan TestTimeMax = TimeSpan.FromMinutes(2);

    public static string Checkout { get; private set; } = "";

    private static async Task<int> Main(string[] arguments)
    {
        Checkout = arguments[0];
        var tests = typeof(Program).Assembly.GetTypes()
            .Where(type => type.Name.EndsWith("Tests", StringComparison.Ordinal))
            .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
            .Select(method => (Name: $"{method.DeclaringType!.Name}.{method.Name}", Method: method))
            .Where(test => test.Name.Contains(arguments[1])).ToList();
        var failures = 0;
        foreach (var (name, method) in tests)
        {
            try
            {
                if (method.Invoke(null, null) is Task task) await task.WaitAsync(TestTimeMax);
            }
            catch (Exception error)
            {
                failures++;
                Console.WriteLine($"failed: {name}: {error}");
            }
        }
        Console.WriteLine($"{tests.Count} tests, {failures} failed");
        return failures == 0 && tests.Count > 0 ? 0 : 1;
    }
}
