using System.Diagnostics;
using System.Linq.Expressions;
using System.Reflection;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Swim.Client.Jobs;

/// <summary>Finds arguments of a schedule that differ at each start, so that no two instances would ever declare the same.</summary>
internal sealed partial class VaryingArguments : ExpressionVisitor
{
    private static readonly Dictionary<Type, string[]> Sources = new()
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

    /// <summary>Names the first such source that the lambda reads; null for none.</summary>
    public static string? FindIn(LambdaExpression? call)
    {
        var search = new VaryingArguments();
        search.Visit(call);
        return search._found;
    }

    /// <summary>Finds a clock that was read elsewhere: a time that somebody has written down rarely has fractions of a second.</summary>
    public static string? FindIn(string inputJson) => ClockReading().Match(inputJson) is { Success: true } time ? time.Value : null;

    protected override Expression VisitMember(MemberExpression node)
    {
        Note(node.Member);
        return base.VisitMember(node);
    }

    protected override Expression VisitMethodCall(MethodCallExpression node)
    {
        Note(node.Method);
        return base.VisitMethodCall(node);
    }

    // The end of a day and the greatest time are written with nines.
    [GeneratedRegex(@"\d{4}-\d\d-\d\dT\d\d:\d\d:(?!59\.999)\d\d\.\d{0,8}[1-9]")]
    private static partial Regex ClockReading();

    private void Note(MemberInfo member)
    {
        if (member.DeclaringType is not { } type) return;
        var isRandom = type == typeof(Random) || type == typeof(RandomNumberGenerator);
        if (isRandom || Sources.GetValueOrDefault(type, []).Contains(member.Name)) _found ??= $"{type.Name}.{member.Name}";
    }
}
