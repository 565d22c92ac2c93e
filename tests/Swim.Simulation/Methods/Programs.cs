using Swim.Core.Primitives;
using Swim.Simulation.Lies;

namespace Swim.Simulation.Methods;

/// <summary>Draws the statements of workflow methods, and finds those of their children.</summary>
internal static class Programs
{
    private const int DepthMax = 2;

    private static readonly Statement[] All =
    [
        .. Enum.GetValues<Statement>().Except([Statement.AwaitApproval, Statement.Reject, Statement.Back]),
        Statement.Charge, Statement.Charge, Statement.Listen, Statement.Listen, Statement.Sleep,
    ];

    // A run that has undone something cannot be retried.
    private static readonly Statement[] Retriable =
    [
        Statement.Stumble, Statement.Stumble, Statement.StumblingFlow, Statement.Child, Statement.Child, Statement.CaughtChild,
        Statement.Ship, Statement.Listen, Statement.ListenBriefly, Statement.Sleep, Statement.Repeat, Statement.Catch,
    ];

    /// <summary>Draws a program that ends whether or not events arrive.</summary>
    public static List<Statement> Draw(Prng prng) => Draw(prng, prng.Chance(300) ? Retriable : All, depth: 0);

    /// <summary>Pairs each statement of the method itself with those of the child that it calls, if any.</summary>
    public static List<(Statement Statement, List<Statement> Body)> Split(IEnumerable<Statement> program)
    {
        var parts = new List<(Statement Statement, List<Statement> Body)>();
        var depth = 0;
        foreach (var statement in program)
        {
            if (statement == Statement.Back) depth--;
            if (depth > 0) parts[^1].Body.Add(statement);
            else if (statement != Statement.Back) parts.Add((statement, []));
            if (HasBody(statement)) depth++;
        }

        return parts;
    }

    private static bool HasBody(Statement statement) => statement is >= Statement.Child and < Statement.Back;

    private static List<Statement> Draw(Prng prng, Statement[] choice, int depth)
    {
        if (depth == DepthMax) choice = Array.FindAll(choice, static statement => !HasBody(statement));
        var program = new List<Statement>();
        for (var left = depth == 0 ? 2 + prng.Next(6) : 1 + prng.Next(3); left > 0; left--)
        {
            program.Add(prng.Pick(choice));
            if (HasBody(program[^1])) program.AddRange([.. Draw(prng, choice, depth + 1), Statement.Back]);
        }

        if (prng.Chance(400)) program.Add(Statement.Drain);
        if (prng.Chance(200)) program.Add(Statement.Reject);
        return program;
    }
}
