using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Application.Tests.Outbox;
using Swim.Client.Values;
using Swim.Core.Workflows;
using Xunit.Abstractions;

namespace Swim.Application.Tests.Values;

/// <summary>
/// Sends random values of random types, and accepts only an equal value or an error. <c>SWIM_COSTLY_SEED</c> draws other types.
/// </summary>
[Collection(nameof(Databases))]
[Trait("Speed", "Slow")]
public sealed class RandomValueTests(Databases databases, ITestOutputHelper output)
{
    private static readonly int Seed = int.TryParse(Environment.GetEnvironmentVariable("SWIM_COSTLY_SEED"), out var seed) ? seed : 1;
    private static readonly ValueJson Json = new(ValueJson.Complete(new SwimWorkerOptions().Json), NullLogger.Instance);
    private static readonly Structure Structure = new(static (json, type) => Json.Read(json, type));

    private readonly List<string> _faults = [];
    private readonly List<(string Path, bool HasArrived)> _outcomes = [];

    [Fact]
    [Trait("Speed", "Long"), Trait("Runs", "Always")]
    public async Task On_every_path_a_value_arrives_equal_or_causes_an_error()
    {
        var random = new Random(Seed);
        for (var round = 0; round < 16; round++)
        {
            var type = RandomTypes.Next(random, depth: 1 + (round % 3));
            var value = type.Next(random);
            await using var paths = ValuePaths.For(type.Type, await databases.NewAsync(Databases.Sqlite));
            foreach (var path in ValuePaths.All) await CheckAsync(path, type, value, () => paths.SendAsync(path, value));
        }

        AssertSound();
    }

    // This leaves out the cluster, so that it can try many more types.
    [Fact]
    [Trait("Speed", "Long")]
    public async Task Through_the_JSON_of_a_node_a_value_arrives_equal_or_causes_an_error()
    {
        var random = new Random(Seed);
        for (var round = 0; round < 1_000; round++)
        {
            var type = RandomTypes.Next(random, depth: round % 4);
            foreach (var value in Enumerable.Range(0, 4).Select(_ => type.Next(random)))
                await CheckAsync("json", type, value, () => Task.FromResult(Json.Read(AsStored(value, type.Type), type.Type)));
        }

        AssertSound();
    }

    private static string AsStored(object? value, Type type) =>
        Encoding.UTF8.GetString(CanonicalJson.Write(JsonDocumentReader.Read(Json.WriteUtf8(value, type)).Root!));

    private async Task CheckAsync(string path, RandomType type, object? value, Func<Task<object?>> send)
    {
        var sent = $"Seed {Seed}, {path}: {TypeNames.Of(type.Type)}";
        try
        {
            var received = await send();
            if (!Structure.AreEqual(value, received)) _faults.Add($"{sent} changed from {Show(value)} to {Show(received)}.");
            _outcomes.Add((path, true));
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException or NotSupportedException or JsonException
            or WorkflowFailedException or SwimException)
        {
            // An entity's state must also keep what other paths may change, such as the class of a query.
            if (type.IsSupported && path != ValuePaths.Entity) _faults.Add($"{sent} was rejected: {error.Message}");
            _outcomes.Add((path, false));
        }

        string Show(object? shown) => Json.Unchecked.Write(shown, type.Type);
    }

    private void AssertSound()
    {
        Assert.True(_faults.Count == 0, string.Join('\n', _faults.Distinct().Take(20)));
        foreach (var path in _outcomes.GroupBy(static outcome => outcome.Path, static outcome => outcome.HasArrived))
        {
            var share = path.Average(static hasArrived => hasArrived ? 1.0 : 0.0);
            output.WriteLine($"{path.Key}: {share:P0} of {path.Count()} values arrived.");
            Assert.InRange(share, 0.3, 1);
        }
    }
}
