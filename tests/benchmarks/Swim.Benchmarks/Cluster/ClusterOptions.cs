using System.Globalization;

namespace Swim.Benchmarks.Cluster;

/// <summary>The command-line options of the cluster benchmark.</summary>
internal sealed record ClusterOptions
{
    public const string Usage = """
        usage: scripts/bench.sh cluster [OPTION...]
          --nodes N,...      Cluster sizes. The default is 1,3,6,12.
          --work NAME,...    Workloads: jobs, keyed, grpc, one-node and methods. The default is all of them.
          --rounds N         Measured rounds of each workload. The default is 3.
          --seconds N        Length of a measured round. The default is 10.
          --warm-up-limit N  Longest warm-up of each workload, in seconds. The default is 60 for each process.
          --compare          Also runs release 0.7.0, in alternating rounds.
          --tls              Turns on TLS.
        """;

    public IReadOnlyList<int> Sizes { get; private init; } = [1, 3, 6, 12];

    public IReadOnlyList<Workload> Workloads { get; private init; } = Workload.All;

    public int Rounds { get; private init; } = 3;

    public TimeSpan RoundLength { get; private init; } = TimeSpan.FromSeconds(10);

    public TimeSpan? WarmUpLimit { get; private init; }

    public bool Compares { get; private init; }

    public bool UsesTls { get; private init; }

    /// <exception cref="FormatException">An option is unknown, or its value is missing or invalid.</exception>
    public static ClusterOptions Parse(IEnumerable<string> arguments)
    {
        var options = new ClusterOptions();
        var rest = new Queue<string>(arguments);
        while (rest.TryDequeue(out var name))
        {
            options = name switch
            {
                "--nodes" => options with { Sizes = [.. Value().Split(',').Select(ParsePositive).Distinct().Order()] },
                "--work" => options with { Workloads = ParseWorkloads(Value().Split(',')) },
                "--rounds" => options with { Rounds = ParsePositive(Value()) },
                "--seconds" => options with { RoundLength = TimeSpan.FromSeconds(ParsePositive(Value())) },
                "--warm-up-limit" => options with { WarmUpLimit = TimeSpan.FromSeconds(ParsePositive(Value())) },
                "--compare" => options with { Compares = true },
                "--tls" => options with { UsesTls = true },
                _ => throw new FormatException($"There is no option '{name}'."),
            };

            string Value() => rest.TryDequeue(out var value) ? value : throw new FormatException($"{name} needs a value.");
        }

        return options;
    }

    private static int ParsePositive(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var number) && number > 0
        ? number
        : throw new FormatException($"'{text}' is not a positive integer.");

    private static Workload[] ParseWorkloads(string[] names) =>
        names.Except(Workload.All.Select(static workload => workload.Name)).FirstOrDefault() is { } unknown
            ? throw new FormatException($"There is no workload '{unknown}'.")
            : [.. Workload.All.Where(workload => names.Contains(workload.Name))];
}
