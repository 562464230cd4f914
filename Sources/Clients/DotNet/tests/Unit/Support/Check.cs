using System.Runtime.CompilerServices;

namespace Kho.Tests;

/// <summary>Assertions.</summary>
internal static class Check
{
    public static void That(bool holds, [CallerArgumentExpression(nameof(holds))] string what = "")
    {
        if (!holds) throw new InvalidOperationException(what);
    }

    public static void Equal<T>(T expected, T actual, [CallerArgumentExpression(nameof(actual))] string what = "") =>
        That(Equals(expected, actual), $"{what}: expected {expected}, got {actual}");

    /// <summary>Compares the elements' texts, joined by spaces.</summary>
    public static void Lists<T>(string expected, IEnumerable<T> actual) => Equal(expected, string.Join(' ', actual));

    public static async Task<T> ThrowsAsync<T>(Task task) where T : Exception
    {
        try
        {
            await task;
        }
        catch (T error)
        {
            return error;
        }
        throw new InvalidOperationException($"expected {typeof(T).Name}");
    }

    public static async Task<KhoException> FailsAsync(KhoErrorCode code, Task task)
    {
        var error = await ThrowsAsync<KhoException>(task);
        Equal(code, error.Code, error.Message);
        return error;
    }

    public static KhoException Fails(KhoErrorCode code, Func<object?> action) =>
        FailsAsync(code, Task.Run(action)).GetAwaiter().GetResult();

    /// <summary>Polls a condition. The runner bounds the wait.</summary>
    public static async Task UntilAsync(Func<bool> holds)
    {
        while (!holds()) await Task.Delay(5);
    }
}
