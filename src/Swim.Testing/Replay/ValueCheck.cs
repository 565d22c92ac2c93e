using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using Swim.Client.Handlers;
using Swim.Client.Values;
using Swim.Client.Values.State;
using Swim.Client.Workflows.Calls;
using Swim.Client.Workflows.Replay;

namespace Swim.Testing.Replay;

/// <summary>
/// A problem that <c>SwimReplay</c> has found in a stored value. Each <paramref name="Subject"/> is reported only once per run.
/// </summary>
internal sealed record ValueProblem(string Code, string Subject, string Message);

/// <summary>
/// Deserializes stored JSON with the new code's types, for <c>SwimReplay</c>. It reports values that can't be read, and stored members that
/// nothing reads. An unread member counts only if it has at least the given evidence of a rename, and isn't in the accepted list.
/// A renamed member can't be accepted, because a worker wouldn't accept it either.
/// </summary>
internal sealed class ValueCheck(JsonSerializerOptions options, IReadOnlyCollection<string> accepted)
{
    public const string Unread = "UNREAD_MEMBER";
    public const string Unreadable = "UNREADABLE_VALUE";

    private const int QuoteLengthMax = 600;

    private readonly ValueJson _json = new(options, NullLogger.Instance);

    private StateShapes Shapes => field ??= new(_json);

    public List<ValueProblem> CheckValue(string stored, Type type, RenameEvidence minEvidence, string location) => Check(location, () =>
    {
        if (type == typeof(NoResult)) return [];
        _json.Read(stored.Length > 0 ? stored : "null", type);
        return UnreadMemberFinder.Find(stored, type, _json).Where(member => member.Evidence >= minEvidence);
    });

    public List<ValueProblem> CheckArguments(string stored, Handler handler, RenameEvidence minEvidence, string location) => Check(location,
        () =>
    {
        var (arguments, patch) = handler.Declared.IsWorkflow ? StateArgument.Split(stored, handler.Inputs, options) : (stored, null);
        var task = new V1.Assignment { Tool = handler.Declared.Name, ArgumentsJson = arguments.Length > 0 ? arguments : "{}" };
        var values = new ArgumentReader(handler, task, _json).Read(JsonMatcher.Parse(task.ArgumentsJson));
        return UnreadArguments.Find(handler, JsonMatcher.Parse(task.ArgumentsJson), _json).Where(member => member.Evidence >= minEvidence)
            .Concat(patch is { } state
                ? StateArgument.Restore(state, arguments, handler.Declared.Name, handler.Inputs, values, Shapes)
                : []);
    });

    /// <summary>Checks only the names of arguments whose values aren't known yet.</summary>
    public List<ValueProblem> CheckArgumentNames(string template, Handler handler, string location) => Check(location, () =>
    {
        var arguments = JsonMatcher.Parse(template);
        var names = arguments.EnumerateObject().Select(static property => property.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        if (!names.Contains(HandlerInputs.WholeValue)
            && RequiredBy(handler).FirstOrDefault(aliases => !names.Overlaps(aliases)) is { } missing)
            throw new JsonException($"The argument '{missing.First()}' is missing.");
        return UnreadArguments.Find(handler, arguments, _json)
            .Where(member => member.Owner == handler.Declared.Name || member.Evidence > RenameEvidence.None);
    });

    /// <summary>Returns true if no value of this type can have the given JSON member.</summary>
    public bool IsMissingMember(Type type, string member) =>
        _json.ReadingContractOf(type) is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null } contract
        && !contract.Properties.Any(property => property.Name == member || property.IsExtensionData);

    /// <summary>Returns false if the handler is a contract whose parameters only another program can deserialize.</summary>
    public bool CanRead(Handler handler) =>
        handler.Inputs.All.All(parameter => UnreadableTypes.FindIn(parameter.ParameterType, options) is null);

    private static string AdviceFor(UnreadMember member) => member.Evidence > RenameEvidence.None
        ? member.Advice
        : $"If you don't need its value, add \"{member}\" to AcceptUnreadMembers.";

    private bool IsAccepted(UnreadMember member) => accepted.Contains($"{member}", StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the accepted names of each required argument.</summary>
    private IEnumerable<IEnumerable<string>> RequiredBy(Handler handler) => handler.Inputs.RecordFor(options) is { } record
        ? _json.ReadingContractOf(record).Properties.Where(static property => property.IsRequired).Select(static property => new[]
        {
            property.Name,
        })
        : handler.Inputs.All.Where(static parameter => !UnreadArguments.IsOptional(parameter))
            .Select(parameter => handler.Inputs.NamesOf(parameter, options));

    private List<ValueProblem> Check(string location, Func<IEnumerable<UnreadMember>> read)
    {
        try
        {
            var unread = read().Where(member => member.Evidence > RenameEvidence.None || !IsAccepted(member));
            return [.. unread.Select(member => new ValueProblem(
                Unread, $"{member}", $"Nothing reads the stored member '{member}' in {location}. {AdviceFor(member)}"))];
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Constructors and converters can throw any exception.
            var message = $"The code cannot read {location}: {RunLimits.Truncate(error.Message, QuoteLengthMax)} "
                + "Keep the stored names and types, and give new members a default value.";
            return [new(Unreadable, location, message)];
        }
    }
}
