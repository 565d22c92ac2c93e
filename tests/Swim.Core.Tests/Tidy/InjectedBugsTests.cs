using System.Text.RegularExpressions;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Tidy;

/// <summary>No bug can be planted in what is shipped: the hook is internal and switched off, and only the simulator uses it.</summary>
public sealed partial class InjectedBugsTests
{
    private const string Hook = "src/Swim.Core/Primitives/InjectedBugs.cs";

    [Fact]
    public void The_hook_is_internal_and_only_the_simulator_and_tests_switch_it_on()
    {
        Assert.False(typeof(InjectedBugs).IsVisible);
        Assert.False(typeof(Mutant).IsVisible);
        Assert.Equal(
            ["Swim.Simulation.csproj", "Swim.Core.Tests.csproj", "Swim.Simulation.Tests.csproj"],
            Repository.Files(".", "proj", ".props", ".targets", ".json")
                .Where(static file => Repository.Read(file).Contains("Swim.InjectedBugs", StringComparison.Ordinal))
                .Select(Path.GetFileName));
    }

    [Fact]
    public void Nothing_but_the_simulator_plants_a_bug() => Assert.Equal([],
        Repository.Files("src", ".cs").Where(static file => !file.StartsWith("src/Swim.Simulation/", StringComparison.Ordinal) && file != Hook)
            .Where(static file => Plants().IsMatch(Repository.Read(file))));

    [Fact]
    public void Only_Core_and_the_simulator_name_the_hook() => Assert.Equal([],
        Repository.Files("src", ".cs")
            .Where(static file => !file.StartsWith("src/Swim.Core/", StringComparison.Ordinal) && !file.StartsWith("src/Swim.Simulation", StringComparison.Ordinal))
            .Where(static file => Names().IsMatch(Repository.Read(file))));

    [Fact]
    public void Every_bug_of_the_list_has_its_place_in_the_code()
    {
        var code = string.Concat(Repository.Files("src", ".cs").Select(Repository.Read));
        var bugs = Enum.GetValues<Mutant>().Except([Mutant.None]);
        Assert.Equal([], bugs.Where(bug => !code.Contains($"InjectedBugs.Is(Mutant.{bug})", StringComparison.Ordinal)));
    }

    [GeneratedRegex(@"\bInjectedBugs\s*\.\s*(?!Is\b)")]
    private static partial Regex Plants();

    [GeneratedRegex(@"\b(InjectedBugs|Mutant)\b")]
    private static partial Regex Names();
}
