using System.Reflection;
using System.Text.Json;
using Swim.Client.Values;

namespace Swim.Client.Handlers;

/// <summary>
/// Finds the stored arguments of a task, and the members nested in them, that <see cref="ArgumentReader"/> drops because no parameter or
/// property matches. They often reveal a rename that would silently lose data.
/// </summary>
internal static class UnreadArguments
{
    public static bool IsOptional(ParameterInfo parameter) => parameter.HasDefaultValue || IsNullable(parameter);

    /// <summary>
    /// Returns the evidence from which a task's unread argument counts as renamed. A document or a compensation may pass on a large output,
    /// of which the code reads only a part. Jobs, steps and continued runs have exactly the arguments that their lambda passed.
    /// </summary>
    public static RenameEvidence MinEvidenceFor(V1.Assignment task) =>
        task.TaskId is Jobs.JobDocument.TaskId or Workflows.Calls.StepDocument.TaskId ? RenameEvidence.Possible : RenameEvidence.Weak;

    public static IEnumerable<UnreadMember> Find(Handler handler, JsonElement arguments, ValueJson json) =>
        Visit(handler, arguments, json).Found;

    /// <summary>Returns the unread members that have at least this evidence of a rename, or null if there are none.</summary>
    public static Renames? FindRenames(Handler handler, JsonElement arguments, ValueJson json, RenameEvidence minEvidence) =>
        Visit(handler, arguments, json).RenamesIn(arguments, minEvidence);

    private static bool IsNullable(ParameterInfo parameter) =>
        new NullabilityInfoContext().Create(parameter).WriteState != NullabilityState.NotNull;

    private static UnreadMemberFinder Visit(Handler handler, JsonElement arguments, ValueJson json)
    {
        var (finder, inputs) = (new UnreadMemberFinder(json), handler.Inputs);
        if (inputs.RecordFor(json.Options) is { } record)
        {
            var isWhole = arguments.TryGetProperty(HandlerInputs.WholeValue, out var whole) && arguments.GetPropertyCount() == 1;
            finder.Visit(isWhole ? whole : arguments, record);
        }
        else if (!TryVisitExactly(finder, inputs, arguments, json))
        {
            var targets = inputs.All.Select(parameter =>
                new UnreadMemberFinder.Target([.. inputs.NamesOf(parameter, json.Options)], parameter.ParameterType)
                {
                    IsOptional = IsOptional(parameter),
                    ReplacesNull = parameter is { HasDefaultValue: true, DefaultValue: not null } && IsNullable(parameter),
                    IsParameter = true,
                });
            finder.VisitMembers(arguments.EnumerateObject(), handler.Declared.Name, [.. targets]);
        }

        return finder;
    }

    // Handles the usual case, in which each argument has its parameter's name, without reflection.
    private static bool TryVisitExactly(UnreadMemberFinder finder, HandlerInputs inputs, JsonElement arguments, ValueJson json)
    {
        var (names, matched) = (inputs.NamesIn(json.Options).Names, 0);
        for (var index = 0; index < names.Length; index++)
        {
            if (!arguments.TryGetProperty(names[index], out var argument)) continue;
            finder.Visit(argument, inputs.All[index].ParameterType);
            matched++;
        }

        return matched == arguments.GetPropertyCount();
    }
}
