using System.Diagnostics;
using System.Linq.Expressions;
using System.Reflection;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Swim.Client.Jobs;

/// <summary>
/// Rejects arguments of a schedule that look as if they change with each run, such as <c>DateTime.Now</c> or a new GUID. A schedule's
/// arguments are evaluated once, so every run would get the same value.
/// </summary>
internal sealed partial class VaryingArgumentFinder : ExpressionVisitor
{
    private const string Remedy = "Pass SwimJob.Tick for the time of the occurrence, or compute the value in the handler.";

    private static readonly Dictionary<Type, string[]> VaryingMembers = new()
    {
        [typeof(DateTime)] = [nameof(DateTime.Now), nameof(DateTime.UtcNow), nameof(DateTime.Today)],
        [typeof(DateTimeOffset)] = [nameof(DateTimeOffset.Now), nameof(DateTimeOffset.UtcNow)],
        [typeof(TimeProvider)] = [nameof(TimeProvider.GetUtcNow), nameof(TimeProvider.GetLocalNow), nameof(TimeProvider.GetTimestamp)],
        [typeof(Stopwatch)] = [nameof(Stopwatch.GetTimestamp)],
        [typeof(Guid)] = [nameof(Guid.NewGuid), nameof(Guid.CreateVersion7)],
        [typeof(Path)] = [nameof(Path.GetRandomFileName), nameof(Path.GetTempFileName)],
        [typeof(Environment)] = [nameof(Environment.TickCount), nameof(Environment.TickCount64), nameof(Environment.ProcessId)],
    };

    private string? _found;

    /// <exception cref="ArgumentException">The lambda uses a varying member.</exception>
    public static void RejectIn(string schedule, LambdaExpression call)
    {
        var finder = new VaryingArgumentFinder();
        finder.Visit(call);
        if (finder._found is not { } member) return;
        throw new ArgumentException(
            $"The schedule '{schedule}' uses {member} in an argument, which is evaluated only once, so every run would get the same value. "
            + $"{Remedy} If one fixed value is what you want, put it in a variable first.");
    }

    /// <summary>
    /// Rejects a timestamp that seems to come from a clock, because a time that a person typed rarely has fractional seconds. This suits
    /// only declared schedules. A schedule that is set at run time can take a precise time from the application's data.
    /// </summary>
    /// <exception cref="ArgumentException">The input contains such a timestamp.</exception>
    public static void RejectClockReading(string inputJson)
    {
        if (!ClockReading().IsMatch(inputJson)) return;
        throw new ArgumentException(
            "An argument is a time with fractional seconds, which suggests that it was read from a clock. It is evaluated only once, so "
            + $"every run would get the same value. {Remedy} If it is a fixed time, round it to whole seconds.");
    }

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
