using System.Text.Json.Nodes;
using Swim.Core.Contract;

namespace Swim.Simulation.Methods;

/// <summary>A call in a decision.</summary>
internal sealed class MadeCall(MadeDecision by, DecisionCommand command)
{
    private readonly JsonNode _arguments = MethodJson.Read(command.Json)["call"]!;

    public MadeDecision By => by;

    public int Step => command.Step;

    public string Name => command.Name;

    /// <summary>True for the call of a flow or a method with an undo.</summary>
    public bool HasUndo => (bool?)_arguments["undo"] == true;

    public bool CleansUpInBackground => command.CleansUpInBackground;

    /// <summary>The wait whose request decides whether the call is compensated, or zero if the run's outcome does.</summary>
    public int Request => command.RollsBackWithRequest ? command.RequestStep : 0;

    public string ArgumentsJson => _arguments.ToJsonString();

    public bool HasPassed(JsonNode? arguments) => JsonNode.DeepEquals(_arguments, arguments);

    public override string ToString() => $"step {Step} ({Name})";
}
