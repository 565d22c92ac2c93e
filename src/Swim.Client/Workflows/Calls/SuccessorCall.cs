using System.Linq.Expressions;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;
using Swim.Client.Jobs;
using Swim.Client.Workflows.Replay;
using DecisionCommand = Swim.V1.DecisionCommand;

namespace Swim.Client.Workflows.Calls;

/// <summary>A call of <c>ContinueAs</c>, whose arguments have not been evaluated yet.</summary>
internal sealed record SuccessorCall(LambdaExpression Lambda, SourceLine Source)
{
    /// <summary>Evaluates the arguments. The node adds the settings that the new run inherits to the document.</summary>
    /// <exception cref="ArgumentException">The lambda doesn't call a workflow method.</exception>
    public (DecisionCommand Command, string Document) Write(CallReader calls)
    {
        var call = calls.Read(Lambda, undo: null, typeof(NoResult));
        var name = call.Task.Name;
        if (!call.IsOfWorkflow)
            throw new ArgumentException($"{name} is a handler. ContinueAs needs a method that is marked with [SwimWorkflow].");
        var task = new JsonObject { ["id"] = JobDocument.TaskId, ["tool"] = name, ["arguments"] = call.Arguments.References }
            .With("replay", true);
        var document = new JsonObject { ["name"] = name, ["tasks"] = new JsonArray(task), ["output"] = $"$OUTPUT[{JobDocument.TaskId}]" };
        var command = new DecisionCommand
        {
            Kind = DecisionCommand.Types.Kind.Continue,
            Name = name,
            Json = call.Arguments.InputJson,
            Source = Source.ToString(),
        };
        return (command, Spelling.TextOf(document));
    }
}
