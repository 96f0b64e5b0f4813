using System.Runtime.CompilerServices;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.TestApplication;

/// <summary>Compares results with what the manual promises. A difference ends the program.</summary>
internal static class Check
{
    /// <summary>Compares the JSON of both values, so lists are equal if their elements are.</summary>
    public static void Equal<T>(T expected, T actual, [CallerArgumentExpression(nameof(actual))] string source = "")
    {
        var expectedJson = JsonSerializer.SerializeToElement(expected);
        var actualJson = JsonSerializer.SerializeToElement(actual);
        if (JsonElement.DeepEquals(expectedJson, actualJson)) return;

        throw new InvalidOperationException($"{source} is {actualJson} instead of {expectedJson}.");
    }

    public static void Sequence<T>(T[] expected, IEnumerable<T>? actual, [CallerArgumentExpression(nameof(actual))] string source = "") =>
        Equal(expected, actual?.ToArray(), source);

    public static void True(bool condition, [CallerArgumentExpression(nameof(condition))] string source = "") =>
        Equal(true, condition, source);

    /// <summary>Checks the error code of a request that must fail, and returns its exception.</summary>
    public static async Task<GossipClusterException> RefusedAsync(string title, Func<Task> request)
    {
        var refused = await ThrowsAsync<GossipClusterException>(request);
        Equal(title, refused.Title, $"The title of '{refused.Message}'");
        return refused;
    }

    public static async Task<T> ThrowsAsync<T>(Func<Task> request, [CallerArgumentExpression(nameof(request))] string source = "")
        where T : Exception
    {
        try
        {
            await request();
        }
        catch (T expected)
        {
            return expected;
        }

        throw new InvalidOperationException($"{source} has not thrown {typeof(T).Name}.");
    }

    /// <summary>Runs a part, and prints its name if it has passed.</summary>
    public static async Task PartAsync(string name, Func<Task> part)
    {
        await part();
        Console.WriteLine(name);
    }
}
