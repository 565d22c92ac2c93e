using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Swim.Client.Flows.Compiling;

/// <summary>
/// Represents a typed flow without its type arguments: either a function from an input port to an output port, or a sequence of two flows.
/// Applying it to the workflow's input produces the task graph, which doesn't depend on how the calls of <c>Then</c> were grouped.
/// </summary>
internal sealed class UntypedFlow
{
    private readonly Func<FlowPort, JsonSerializerOptions, FlowPort>? _apply;
    private readonly UntypedFlow[] _lastToFirst = [];

    public UntypedFlow(Func<FlowPort, JsonSerializerOptions, FlowPort> apply) => _apply = apply;

    public UntypedFlow(UntypedFlow first, UntypedFlow next) => _lastToFirst = [next, first];

    /// <summary>
    /// Creates new tasks on every call, and returns the output port. It uses an explicit stack, so that a sequence can have any length.
    /// </summary>
    public FlowPort Apply(FlowPort port, JsonSerializerOptions json)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        for (var pending = new Stack<UntypedFlow>([this]); pending.TryPop(out var flow);)
        {
            port = flow._apply?.Invoke(port, json) ?? port;
            foreach (var part in flow._lastToFirst) pending.Push(part);
        }

        return port;
    }
}
