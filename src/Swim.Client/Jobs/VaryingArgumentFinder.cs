using System.Diagnostics;
using System.Linq.Expressions;
using System.Reflection;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Swim.Client.Jobs;

/// <summary>
/// Finds arguments of a declared schedule that differ at each startup, such as <c>DateTime.Now</c> or a new GUID, so that a warning can be
/// logged. No two instances would declare such a schedule identically, so it could never be changed.
/// </summary>
internal sealed partial class VaryingArgumentFinder : ExpressionVisitor
{
    private static readonly Dictionary<Type, string[]> VaryingMembers = new()
    {
        [typeof(DateTime)] = [nameof(DateTime.Now), nameof(DateTime.UtcNow), nameof(DateTime.Today)],
        [typeof(DateTimeOffset)] = [nameof(DateTimeOffset.Now), nameof(DateTimeOffset.UtcNow)],
        [typeof(TimeProvider)] = [nameof(TimeProvider.GetUtcNow), nameof(TimeProvider.GetLocalNow), nameof(TimeProvider.GetTimestamp)],
        [typeof(Stopwatch)] = [nameof(Stopwatch.GetTimestamp)],
        [typeof(Guid)] = [nameof(Guid.NewGuid), nameof(Guid.CreateVersion7)],
        [typeof(Path)] = [nameof(Path.GetRandomFileName), nameof(Path.GetTempFileName)],
        [typeof(Environment)] =
        [
            nameof(Environment.TickCount), nameof(Environment.TickCount64), nameof(Environment.ProcessId), nameof(Environment.MachineName),
        ],
    };

    private string? _found;

    /// <summary>Returns the name of the first varying member that the lambda uses, or null.</summary>
    public static string? FindIn(LambdaExpression? call)
    {
        var finder = new VaryingArgumentFinder();
        finder.Visit(call);
        return finder._found;
    }

    /// <summary>
    /// Returns a timestamp in the input that seems to come from a clock, or null. A time that a person typed rarely has fractional
    /// seconds.
    /// </summary>
    public static string? FindIn(string inputJson) => ClockReading().Match(inputJson) is { Success: true } time ? time.Value : null;

    protected override Expression VisitMember(MemberExpression node)
    {
        Inspect(node.Member);
        return base.VisitMember(node);
    }

    protected override Expression VisitMethodCall(MethodCallExpression node)
    {
        Inspect(node.Method);
        return base.VisitMethodCall(node);
    }

    // Times that end in 59.999 are excluded, because the end of a day and the maximum time are written that way.
    [GeneratedRegex(@"\d{4}-\d\d-\d\dT\d\d:\d\d:(?!59\.999)\d\d\.\d{0,8}[1-9]")]
    private static partial Regex ClockReading();

    private void Inspect(MemberInfo member)
    {
        if (member.DeclaringType is not { } type) return;
        var isRandom = type == typeof(Random) || type == typeof(RandomNumberGenerator);
        if (isRandom || VaryingMembers.GetValueOrDefault(type, []).Contains(member.Name)) _found ??= $"{type.Name}.{member.Name}";
    }
}
