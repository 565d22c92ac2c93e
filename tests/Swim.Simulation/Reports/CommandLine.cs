using System.Globalization;
using Swim.Simulation.Entities;
using Swim.Simulation.Everything;
using Swim.Simulation.Messages;
using Swim.Simulation.Methods;
using Swim.Simulation.Sabotage;
using Swim.Simulation.Scenarios;
using Swim.Simulation.Shrinking;

namespace Swim.Simulation.Reports;

/// <summary>What the command line asks for.</summary>
internal sealed record CommandLine
{
    private const ulong SeedsMax = 1_000_000;

    /// <summary>How to call it.</summary>
    public static string Usage { get; } = $"""
        usage: sim.sh [--scenario NAME,...] [--nodes N] [--seed S | --seeds A-B] [--json] [--trace]
               sim.sh --shrink --scenario NAME --nodes N --seed S [--json]
               sim.sh --minutes M --scenario NAME [--nodes N] [--seed FIRST]
               sim.sh --runs FILE    each line of the file has the options --scenario, --nodes and --seed or --seeds
          --scenario  one or more of those below (default {Scenario.Default})
          --nodes     how many nodes, 1 to 1000 (default 30; in everything, methods, entities and messages 1, 2, 3 or 5; in links 3 to 7)
          --seed      one run (default 1)
          --seeds     one run for each seed from A to B
          --json      the last line of standard output is one JSON object
          --shrink    makes a failing run smaller and prints the command of the smallest
          --minutes   tries new seeds for so long, and shrinks the first run that fails
          --trace     every event and notice of one run on standard error
          --sabotage  damages a random victim in everything (the default) or methods, and reports whether a checker notices:
                      {SabotageKind.Names}
          --no-assertions  disables the core's assertions, as in production, so that only the checkers can fail a run
        what a smaller run is told by:
          --without         the features that are left out of everything: Keys,History
          --keep-faults     the numbers of the faults that are kept: 3,7 or none
          --keep-workflows  the numbers of the submissions that are kept
          --plan-nodes      for how many nodes the plan is drawn, of which there are only the first
          --heal-at         an earlier end of the faults, in seconds
          --shake           other chances of the network and the nodes, by number
        scenarios:
        {string.Join('\n', Scenario.All.Select(static scenario => $"  {scenario.Name,-17} {scenario.Summary}"))}
        """;

    /// <summary>Which scenarios; each runs with each seed.</summary>
    public IReadOnlyList<Scenario> Scenarios { get; init; } = [Scenario.Find(Scenario.Default)!];

    /// <summary>How many nodes.</summary>
    public int Nodes { get; init; } = 30;

    /// <summary>The first seed.</summary>
    public ulong First { get; init; } = 1;

    /// <summary>The last seed.</summary>
    public ulong Last { get; init; } = 1;

    /// <summary>From the first seed to the last.</summary>
    public IEnumerable<ulong> Seeds => Enumerable.Range(0, (int)(Last - First) + 1).Select(offset => First + (ulong)offset);

    /// <summary>True: a line of JSON at the end.</summary>
    public bool Json { get; init; }

    /// <summary>True: every event on standard error.</summary>
    public bool Trace { get; init; }

    /// <summary>True: the run is made smaller.</summary>
    public bool Shrinks { get; init; }

    /// <summary>What is left out of the plan.</summary>
    private RunSpec Cut { get; init; } = new(Scenario.Find(Scenario.Default)!, 0, 0);

    /// <summary>For how long to try new seeds; null where the seeds are given.</summary>
    internal TimeSpan? HuntTime { get; init; }

    internal bool HasSeeds { get; init; }

    private bool HasNodes { get; init; }

    /// <summary>The run of the first scenario with that seed.</summary>
    public RunSpec Spec(ulong seed) => Cut with { Scenario = Scenarios[0], Nodes = NodesFor(seed), Seed = seed };

    private int NodesFor(ulong seed)
    {
        if (!HasNodes && Scenarios[0] == LinksScenario.Scenario) return LinksScenario.NodesFor(seed);
        Scenario[] sizedBySeed =
        [
            EverythingScenario.Scenario, MethodsScenario.Scenario, EntitiesScenario.Scenario, EntitiesScenario.Followed,
            MessagesScenario.Scenario,
        ];
        var name = Scenarios[0].Name.Replace(SealedScenarios.DormantPrefix, "", StringComparison.Ordinal);
        return !HasNodes && Array.Exists(sizedBySeed, scenario => scenario.Name == name) ? SeedHunt.NodesFor(seed) : Nodes;
    }

    /// <summary>Reads the arguments; null with a <paramref name="fault"/> that says what is wrong.</summary>
    public static CommandLine? TryRead(IReadOnlyList<string> arguments, out string fault)
    {
        var line = new CommandLine();
        fault = "";
        for (var i = 0; i < arguments.Count; i++)
        {
            var name = arguments[i];
            if (name is "--mutants" or "--mutant" or "--hunt" or "--plant")
            {
                fault = $"Planted bugs are patch files. Instead of {name}, run eng/planted-bugs.sh.";
                return null;
            }

            var isFlag = name is "--json" or "--trace" or "--shrink";
            if (!isFlag && i + 1 == arguments.Count)
            {
                fault = $"{name} needs a value.";
                return null;
            }

            if (line.With(name, isFlag ? "" : arguments[++i]) is not { } read)
            {
                fault = $"'{name}{(isFlag ? "" : " " + arguments[i])}' cannot be read.";
                if (name == "--sabotage") fault += $" The kinds are {SabotageKind.Names}.";
                return null;
            }

            line = read;
        }

        var isOneRun = line.First == line.Last && line.Scenarios.Count == 1;
        if (line.Trace && !isOneRun) fault = "--trace is for one scenario and one seed.";
        if (line.Shrinks && !isOneRun) fault = "--shrink is for one scenario and one seed.";
        if (line.HuntTime is not null && (!isOneRun || line.Trace))
            fault = "--minutes is for one scenario, without --seeds and --trace. --seed gives its first seed.";
        if (line.Cut.Without.Count > 0 && line.Scenarios.Any(static one => one != EverythingScenario.Scenario))
            fault = "--without is for the scenario everything.";
        if (line.Cut.Sabotage is { } sabotage && fault.Length == 0) return line.ForSabotage(sabotage, arguments, out fault);
        return fault.Length == 0 ? line : null;
    }

    private CommandLine? ForSabotage(SabotageKind kind, IReadOnlyList<string> arguments, out string fault)
    {
        var line = arguments.Contains("--scenario") ? this : this with { Scenarios = [EverythingScenario.Scenario] };
        fault = "";
        if (line.Scenarios.Except(kind.Scenarios).Any())
            fault = $"--sabotage {kind.Name} needs --scenario {string.Join(" or ", kind.Scenarios.Select(static one => one.Name))}.";
        if (Shrinks || HuntTime is not null) fault = "--sabotage can't be combined with --shrink or --minutes.";
        return fault.Length == 0 ? line : null;
    }

    private CommandLine? With(string name, string value) => name switch
    {
        "--json" => this with { Json = true },
        "--trace" => this with { Trace = true },
        "--shrink" => this with { Shrinks = true },
        "--keep-faults" => TryNumbers(value) is { } faults ? this with { Cut = Cut with { KeptFaults = faults } } : null,
        "--keep-workflows" => TryNumbers(value) is { } workflows ? this with { Cut = Cut with { KeptWorkflows = workflows } } : null,
        "--plan-nodes" => TryNumber(value, out var nodes) && nodes is >= 1 and <= 1_000 ? this with { Cut = Cut with { PlanNodes = (int)nodes } } : null,
        "--heal-at" => TrySeconds(value) is { } heal ? this with { Cut = Cut with { HealAt = heal } } : null,
        "--minutes" => TrySeconds(value) is { Ticks: > 0 } time ? this with { HuntTime = time * 60 } : null,
        "--without" => TryFeatures(value) is { } features ? this with { Cut = Cut with { Without = features } } : null,
        "--sabotage" => SabotageKind.Find(value) is { } kind ? this with { Cut = Cut with { Sabotage = kind } } : null,
        "--shake" => TryNumber(value, out var shake) && shake <= int.MaxValue ? this with { Cut = Cut with { Shake = (int)shake } } : null,
        "--scenario" => WithScenarios(value.Split(',')),
        "--nodes" =>
            TryNumber(value, out var nodes) && nodes is >= 1 and <= 1_000 ? this with { Nodes = (int)nodes, HasNodes = true } : null,
        "--seed" => TryNumber(value, out var seed) ? this with { First = seed, Last = seed, HasSeeds = true } : null,
        "--seeds" => WithSeeds(value.Split('-')),
        _ => null,
    };

    private CommandLine? WithScenarios(string[] names) =>
        names.Select(Scenario.Find).OfType<Scenario>().ToList() is var found && found.Count == names.Length
            ? this with { Scenarios = found }
            : null;

    private CommandLine? WithSeeds(string[] ends) =>
        ends.Length is 1 or 2 && TryNumber(ends[0], out var first) && TryNumber(ends[^1], out var last) && first <= last && last - first < SeedsMax
            ? this with { First = first, Last = last, HasSeeds = true }
            : null;

    private static List<int>? TryNumbers(string text)
    {
        var numbers = new List<int>();
        if (text == "none") return numbers;
        foreach (var part in text.Split(','))
        {
            if (!TryNumber(part, out var number) || number > int.MaxValue) return null;
            numbers.Add((int)number);
        }

        return numbers;
    }

    private static List<Feature>? TryFeatures(string text)
    {
        var names = text.Split(',').ToHashSet(StringComparer.OrdinalIgnoreCase);
        var features = Enum.GetValues<Feature>().Where(feature => names.Contains($"{feature}")).ToList();
        return features.Count == names.Count ? features : null;
    }

    private static TimeSpan? TrySeconds(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds) && seconds <= 1_000_000 ? TimeSpan.FromSeconds(seconds) : null;

    private static bool TryNumber(string text, out ulong number) => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
