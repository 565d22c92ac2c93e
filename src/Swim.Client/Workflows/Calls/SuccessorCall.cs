using System.Linq.Expressions;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;
using Swim.Client.Jobs;
using Swim.Client.Workflows.Replay;
using DecisionCommand = Swim.V1.DecisionCommand;

namespace Swim.Client.Workflows.Calls;

/// <summary>
/// Holds a workflow method's call of <c>ContinueAs</c> until the method returns. Only then are its arguments evaluated, to describe the
/// successor, which is the run that continues the workflow.
/// </summary>
internal sealed record SuccessorCall(LambdaExpression Lambda, SourceLine Source)
{
    /// <summary>
    /// Evaluates the arguments, and returns the command and the successor's document. The node adds the inherited settings to that
    /// document.
    /// </summary>
    /// <exception cref="ArgumentException">The lambda doesn't call a workflow method.</exception>
    /// <exception cref="InvalidOperationException">A part of the state can't be carried over.</exception>
    public (DecisionCommand Command, string Document) Write(WorkflowInstance run, WorkflowEnvironment environment)
    {
        var call = JobCall.Read(Lambda);
        var next = environment.Find(call.Target, run.Scheduler);
        var name = next.Task.Name;
        if (!next.Task.IsWorkflow)
            throw new ArgumentException($"{name} is a handler. ContinueAs needs a method that is marked with [SwimWorkflow].");
        run.Marks.Add(next.Marks);
        var arguments = JobArguments.Of(next, call.Values, environment.Shapes.Json, StepDocument.ExtraMember);
        // Only a trial replay uses the arguments, and a stored decision is final whatever it has lost.
        if (!run.Steps.Draft.IsReplay || run.Steps.Losers.OnTrial is not null)
            run.Scheduler.RunOutside(() => arguments = new StateCarrier(environment.Shapes, next, call.Values).Complete(arguments));
        var task = new JsonObject { ["id"] = JobDocument.TaskId, ["tool"] = name, ["arguments"] = arguments.References }
            .With("replay", true);
        var document = new JsonObject { ["name"] = name, ["tasks"] = new JsonArray(task), ["output"] = $"$OUTPUT[{JobDocument.TaskId}]" };
        var command = new DecisionCommand
        {
            Kind = DecisionCommand.Types.Kind.Continue,
            Name = name,
            Json = arguments.InputJson,
            Source = Source.ToString(),
            Needs = next.Task.Version,
            // A node of version 0.7 follows the chain only on request.
            FollowChain = true,
        };
        return (command, DocumentSyntax.TextOf(document));
    }
}
