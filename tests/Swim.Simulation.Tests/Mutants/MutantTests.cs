using Swim.Core.Primitives;
using Swim.Simulation.Mutants;
using Swim.Simulation.Reports;
using Xunit;

namespace Swim.Simulation.Tests.Mutants;

/// <summary>The checkers see planted bugs, in the runs of <c>seeds.txt</c>.</summary>
public sealed class MutantTests : IDisposable
{
    private static readonly List<MutantSeed> Stored = SeedFile.Find().Read();

    private readonly string _file = Path.GetTempFileName();

    public static TheoryData<string> InCi { get; } = [.. Stored.Where(static entry => entry.IsInCi).Select(static entry => $"{entry}")];

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void Every_bug_has_a_stored_seed() => Assert.Empty(MutantHunt.All.Except(Stored.Select(static entry => entry.Mutant)));

    [Theory, MemberData(nameof(InCi))]
    public void A_planted_bug_is_seen_by_the_checker_of_its_promise(string line) =>
        Assert.True(MutantSeed.TryRead(line)!.Replay() is not null, "Not seen any more. Find a new seed: scripts/sim.sh --mutants --hunt");

    [Fact]
    public void A_seed_that_shows_nothing_fails_and_a_hunt_replaces_its_line_alone()
    {
        // Of these runs, some have no fault that makes a node refute anything.
        string[] lines = ["# a comment", "NoRefutation mixed 3 1 FullView ci", "CreditsTwice  restart 6 1 CreditsWithinSlots release"];
        var dull = MutantSeed.TryRead(lines[1])!;
        dull = Enumerable.Range(1, 20).Select(seed => dull with { Seed = (ulong)seed }).First(static entry => entry.Replay() is null);
        lines[1] = $"{dull}";
        File.WriteAllLines(_file, lines);
        Assert.Equal(1, Run("--mutant", "NoRefutation"));
        Assert.Equal(lines, File.ReadAllLines(_file));

        Assert.Equal(0, Run("--mutant", "NoRefutation", "--hunt"));
        var found = new SeedFile(_file).Read()[0];
        Assert.NotEqual(dull.Seed, found.Seed);
        Assert.Equal([lines[0], $"{dull with { Seed = found.Seed }}", lines[2]], File.ReadAllLines(_file));
    }

    [Fact]
    public void A_bug_without_a_line_fails() => Assert.Equal(1, Run("--mutant", "CreditsTwice"));

    [Theory]
    [InlineData("Nothing restart 6 1 FullView ci")]
    [InlineData("CreditsTwice nothing 6 1 FullView ci")]
    [InlineData("CreditsTwice restart 6 x FullView ci")]
    [InlineData("CreditsTwice restart 6 1 FullView never")]
    public void A_line_that_cannot_be_read_is_named(string line)
    {
        File.WriteAllText(_file, line);
        Assert.Contains(line, Assert.Throws<InvalidDataException>(() => new SeedFile(_file).Read()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_planted_bug_is_gone_after_its_run()
    {
        Assert.True(InjectedBugs.Run(Mutant.CreditsTwice, static () => InjectedBugs.Is(Mutant.CreditsTwice)));
        Assert.False(InjectedBugs.Is(Mutant.CreditsTwice));
    }

    private int Run(params string[] arguments) =>
        MutantCommand.Run(CommandLine.TryRead(arguments, out _)!, new SeedFile(_file), TextWriter.Null);
}
