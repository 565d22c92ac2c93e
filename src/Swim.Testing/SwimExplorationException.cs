namespace Swim.Testing;

/// <summary>A test has failed under the random faults of one seed. The message lists them, and says how to repeat the run.</summary>
public sealed class SwimExplorationException : Exception
{
    internal SwimExplorationException(SwimTestOptions options, IReadOnlyCollection<string> faults, Exception failure)
        : base(MessageOf(options, faults, failure), failure) => Options = options;

    /// <summary>The seed that fails.</summary>
    public int Seed => Options.Seed;

    /// <summary>The options with which the test fails again.</summary>
    public SwimTestOptions Options { get; }

    private static string MessageOf(SwimTestOptions options, IReadOnlyCollection<string> faults, Exception failure) => string.Join('\n', [
        $"The test fails with seed {options.Seed}: {failure.Message}",
        .. faults.DefaultIfEmpty("There was no fault.").Select(static fault => $"- {fault}"),
        $"To repeat it: new SwimTestOptions {{ Nodes = {options.Nodes}, Seed = {options.Seed}, RandomFaults = true }}",
    ]);
}
