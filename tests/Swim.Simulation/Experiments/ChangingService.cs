using Swim.Core.Workflows;

namespace Swim.Simulation.Experiments;

/// <summary>A service takes 20, then 5, then 40 calls at once, for a minute each, and refuses the rest. Work is always waiting.</summary>
/// <param name="Served">Calls that it took.</param>
/// <param name="Refused">Calls that got a 429.</param>
internal sealed record ChangingService(int Served, int Refused)
{
    private const int Nodes = 5, Slots = 16, TasksEach = 50;
    private static readonly int[] AtOnce = [20, 5, 40];
    private static readonly TimeSpan Phase = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Call = TimeSpan.FromMilliseconds(500), Refusal = TimeSpan.FromMilliseconds(100);

    /// <summary>The calls that it could take.</summary>
    public static int Capacity => (int)(AtOnce.Sum() * (Phase / Call));

    public static ChangingService Run(ulong seed, int max, bool isAdaptive)
    {
        var (served, refused, ends) = (0, 0, new Queue<TimeSpan>());
        ToolOutcome Serve(Trial trial, int node, string name)
        {
            while (ends.TryPeek(out var end) && end <= trial.Now) ends.Dequeue();
            if (ends.Count >= AtOnce[Math.Min((int)(trial.Now / Phase), AtOnce.Length - 1)])
            {
                refused++;
                return Trial.Failure("HTTP_429", Refusal);
            }

            served++;
            ends.Enqueue(trial.Now + Call);
            return Trial.Success(Call);
        }

        var trial = new Trial(seed, Nodes, Slots, Serve);
        var limit = $$""" "concurrency":{"key":"service","max":{{max}},"adaptive":{{(isAdaptive ? "true" : "false")}}} """;
        var document = Trial.Document("call", TasksEach, limit + ""","retry":{"max_attempts":100,"backoff_ms":500,"policy":"fixed"}""");
        trial.Arrive(document, (Capacity / TasksEach) + 4, TimeSpan.FromSeconds(1));
        trial.RunUntil(AtOnce.Length * Phase);
        return new ChangingService(served, refused);
    }
}
