using System.Text.Json.Nodes;
using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Reads <c>foreach</c>, <c>matrix</c> or <c>replicas</c>, and converts it to the arguments of the control task that runs the loop. Tasks
/// that the lists refer to are added to <c>dependencies</c>.
/// </summary>
internal sealed class LoopReader(ReadingContext context, List<TaskWait> waits)
{
    private const int AxesMax = 16;

    public JsonObject Read(ObjectFields fields, string? loop) => loop switch
    {
        "foreach" => new JsonObject { [loop] = ReadList(loop, fields.PlaceOf(loop)) },
        "replicas" => new JsonObject { [loop] = fields.Integer(loop, 1, WorkflowLimits.ReplicasMax) },
        "matrix" => ReadMatrix(fields.PlaceOf(loop)),
        _ => [],
    };

    private JsonNode? ReadList(string name, PlacedNode place)
    {
        var errors = context.Errors.Count;
        var value = context.With(Scope.Expressions, () => ReferenceScan.Read(context, place, waits));
        var whole = place.Kind == DocumentKind.Text ? ValueTemplate.Parse(value!.GetValue<string>(), out _)?.Whole : null;
        var kind = whole is null ? place.Node.Describe() : context.Known!.Follow(whole).Shape.Kind;
        if (kind is not ("" or "a list") && context.Errors.Count == errors)
            context.Invalid(
                place, $"'{name}' needs a list, and this is {kind}: write [a, b], \"$OUTPUT[task]\" or \"${{{{ lines(...) }}}}\".");
        return value;
    }

    // The axes are stored as a list of [name, values] pairs, because a canonical object loses the order of its members.
    private JsonObject ReadMatrix(PlacedNode place)
    {
        var axes = place.Node.Members.Where(static member => member.Name != "exclude").ToList();
        if (axes.Count is 0 or > AxesMax)
            context.Invalid(place, $"'matrix' needs 1 to {AxesMax} named lists: write {{ os: [debian, alpine], version: [8, 10] }}.");
        var arguments = new JsonObject { ["matrix"] = new JsonArray([.. axes.Take(AxesMax).Select(axis => ReadAxis(place, axis))]) };
        if (place.Node.Members.FirstOrDefault(static member => member.Name == "exclude") is { } exclude)
            arguments["exclude"] = ReadExclusions(place.Member(exclude), axes.ConvertAll(static axis => axis.Name));
        return arguments;
    }

    private JsonArray ReadAxis(PlacedNode matrix, DocumentMember axis)
    {
        var place = matrix.Member(axis);
        if (axis.Name == "include") context.Unimplemented(matrix.NameOf(axis), "'include'", "list the combinations in 'foreach'");
        // Reject a number whose spelling would change, because version 3.10 isn't version 3.1.
        if (axis.Value.Items.FirstOrDefault(static item => item.Value != item.Written) is { } number)
            context.Invalid(
                new PlacedNode(number, place.Path), $"The number {number.Written} would become {number.Value}: put it in quotes.");
        return [(JsonNode)axis.Name, ReadList(axis.Name, place)];
    }

    private JsonNode? ReadExclusions(PlacedNode place, List<string> axes)
    {
        if (place.Kind != DocumentKind.List || place.Node.Items.Any(static item => item.Members.Count == 0))
            context.Invalid(place, "'exclude' is a list of combinations: write [{ os: alpine, version: 8 }].");
        var known = axes.ToHashSet();
        var unknown = place.Node.Items.SelectMany(static item => item.Members).Where(member => !known.Contains(member.Name));
        foreach (var member in unknown.TakeWhile(_ => !context.IsFull))
        {
            var name = DocumentPath.Shorten(member.Name);
            context.Invalid(place.NameOf(member), $"The matrix has no list '{name}'." + Wording.Near(name, axes));
        }

        return context.With(Scope.Expressions, () => ReferenceScan.Read(context, place, waits));
    }
}
