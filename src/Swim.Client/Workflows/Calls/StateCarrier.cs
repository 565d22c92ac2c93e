using System.Reflection;
using System.Text.Json;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;
using Swim.Client.Values.State;

namespace Swim.Client.Workflows.Calls;

/// <summary>
/// Completes the arguments of one <c>ContinueAs</c>. It reads them back as the next run will, adds a <see cref="StatePatch"/> for whatever
/// differs, and checks that the patch restores the state.
/// </summary>
internal sealed class StateCarrier(StateShapes shapes, HandlerBinding method, IReadOnlyList<object?> values)
{
    // A node's limit on the arguments of a task, less a margin for the way it formats numbers.
    private const int BytesMax = (2 << 20) - (8 << 10);

    private const string Changed = "It is different after it has been written as JSON and read back. "
        + "Correct its JSON converter or its type, or mark it with [JsonIgnore].";

    private const string NoRoom = "Plain JSON doesn't keep its content, order or comparer, and the method's only parameter can't take an "
        + "extra JSON member. Make that parameter a property of a new record, or add a second parameter.";

    private readonly StateNames _names = new(method.Inputs.All);
    private readonly StateLosses _losses = new();

    private HandlerInputs Inputs => method.Inputs;

    private JsonSerializerOptions Options => shapes.Json.Options;

    /// <summary>Returns the arguments with all of their state.</summary>
    /// <exception cref="InvalidOperationException">A member can't be carried over. The message names it.</exception>
    public JobArguments Complete(JobArguments plain)
    {
        if (values.All(value => value is null || shapes.Json.IsSmallScalar(value, value.GetType())) && Inputs.All.All(IsSealed))
            return plain;
        byte[]? patch = null;
        try
        {
            patch = FindPatch(plain);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Constructors and converters may throw anything.
            _losses.Add(
                new StateOrigin($"the arguments of {method.Task.Name}", null),
                $"Reading them back throws {exception.GetType().Name}. Use types that can be deserialized. {exception.Message}");
        }

        _losses.ThrowIfAny();
        return patch is null ? plain : StateArgument.AddTo(plain, patch);

        static bool IsSealed(ParameterInfo input) => input.ParameterType.IsSealed;
    }

    // Returns null if no patch is needed, or if a member is lost.
    private byte[]? FindPatch(JobArguments plain)
    {
        var stored = StateArgument.AsStored(plain.Input);
        var copies = Read(stored);
        var differences = Compare(copies);
        if (!StateArgument.CanAddTo(plain, Inputs, Options)) ReportAll(differences, NoRoom);
        if (_losses.HasAny || !differences.Patch.IsWritten) return null;
        var patch = differences.Patch.ToUtf8();
        if (patch.Length > BytesMax - plain.Input.Length)
        {
            _losses.Add(differences.BytesByOrigin.MaxBy(static member => member.Value).Key, StateLosses.TooLarge);
            return null;
        }

        StateArgument.Restore(JsonElement.Parse(patch), stored.GetRawText(), method.Task.Name, Inputs, copies, shapes);
        ReportAll(Compare(copies), Changed);
        return patch;
    }

    private object?[] Read(JsonElement stored)
    {
        if (Inputs.RecordFor(Options) is { } record)
        {
            var isWhole = stored.TryGetProperty(HandlerInputs.WholeValue, out var whole) && stored.GetPropertyCount() == 1;
            return [shapes.Json.Read(isWhole ? whole : stored, record)];
        }

        var names = Inputs.NamesIn(Options).Names;
        return [.. Inputs.All.Select((input, index) => shapes.Json.Read(stored.GetProperty(names[index]), input.ParameterType))];
    }

    private StateDiffer Compare(object?[] copies)
    {
        var differ = new StateDiffer(shapes, _names, _losses);
        foreach (var (index, input) in Inputs.All.Index())
        {
            var at = Inputs.RecordFor(Options) is null ? differ.Patch.Member(HandlerInputs.NameOf(input, Options)) : differ.Patch;
            differ.Match(values[index], copies[index], input.ParameterType, at, new StateOrigin($"the argument '{input.Name}'", null));
        }

        differ.Finish(BytesMax);
        return differ;
    }

    private void ReportAll(StateDiffer differences, string reason)
    {
        foreach (var origin in differences.BytesByOrigin.Keys) _losses.Add(origin, reason);
    }
}
