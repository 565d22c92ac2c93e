using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <summary>The smallest flows, from which all others are made.</summary>
public static partial class Flow
{
    /// <summary>Gives its input.</summary>
    public static Flow<T, T> Identity<T>() => new(static (input, _) => input);

    /// <summary>Runs a step, and then the workflow that it returns, if it returns one.</summary>
    public static Flow<TIn, TOut> Bind<TIn, TOut>(FlowStep<TIn, TaskResult<TOut>> decide)
    {
        ArgumentNullException.ThrowIfNull(decide);
        return new((input, json) =>
        {
            var output = decide.Call.Apply<TIn, TOut>(input, json);
            output.After[0].MayReturnFlow = true;
            return output;
        });
    }

    /// <summary>Gives its input as the left case.</summary>
    public static Flow<TLeft, Either<TLeft, TRight>> Left<TLeft, TRight>() =>
        new(static (input, json) => input.AsCase<TLeft, TRight>(isLeft: true, json));

    /// <summary>Gives its input as the right case.</summary>
    public static Flow<TRight, Either<TLeft, TRight>> Right<TLeft, TRight>() =>
        new(static (input, json) => input.AsCase<TLeft, TRight>(isLeft: false, json));

    /// <summary>Runs the flow for the case that its input is. The tasks of the other are skipped.</summary>
    public static Flow<Either<TLeft, TRight>, TOut> Choose<TLeft, TRight, TOut>(Flow<TLeft, TOut> left, Flow<TRight, TOut> right)
    {
        ArgumentNullException.ThrowIfNull(left);
        ArgumentNullException.ThrowIfNull(right);
        return new((input, json) => Branches.OfEither<TLeft, TRight>(input, left.Term, right.Term, json));
    }

    /// <summary>Exchanges the halves of the pair that a flow gives.</summary>
    public static Flow<TIn, (TSecond, TFirst)> Swap<TIn, TFirst, TSecond>(this Flow<TIn, (TFirst, TSecond)> flow)
    {
        ArgumentNullException.ThrowIfNull(flow);
        return flow.Then(new Flow<(TFirst, TSecond), (TSecond, TFirst)>(static (pair, json) =>
        {
            var (first, second) = pair.Split<TFirst, TSecond>(json);
            return Port.Pair<TSecond, TFirst>(second, first, json);
        }));
    }

    /// <summary>
    /// Runs <paramref name="each"/> for every element of the list that a flow gives, at most <paramref name="maxConcurrency"/> at once.
    /// The results are in the order of the list. A step that takes them all can take 2 MiB; for more, use <see cref="ForEach"/>.
    /// </summary>
    public static Flow<TIn, IReadOnlyList<TOut>> Map<TIn, TList, TItem, TOut>(
        this Flow<TIn, TList> flow, Flow<TItem, TOut> each, int? maxConcurrency = null)
        where TList : IReadOnlyList<TItem>
    {
        var loop = LoopOf(flow, each, maxConcurrency);
        return flow.Then(new Flow<TList, IReadOnlyList<TOut>>((list, json) => FlowDocument.Loop(list, loop, json)));
    }

    /// <summary>
    /// Runs <paramref name="each"/> for every element of the list that a flow gives, and passes on only how many succeeded. It fails if
    /// more than <paramref name="tolerate"/> elements, or <paramref name="toleratePercent"/> of them, have failed; by default if any has.
    /// </summary>
    public static Flow<TIn, FlowCounts> ForEach<TIn, TList, TItem, TOut>(
        this Flow<TIn, TList> flow, Flow<TItem, TOut> each, int? maxConcurrency = null, int? tolerate = null, int? toleratePercent = null)
        where TList : IReadOnlyList<TItem>
    {
        var loop = LoopOf(flow, each, maxConcurrency);
        var tolerance = ToleranceOf(tolerate, toleratePercent);
        return flow.Then(new Flow<TList, FlowCounts>((list, json) => FlowDocument.CountingLoop(list, loop, tolerance, json)));
    }

    /// <summary>
    /// Runs <paramref name="cleanUp"/> with the flow's input when the flow has ended, also after a failure, a timeout or a cancel. Call
    /// it last: nothing but another <c>Finally</c> can be built on the result.
    /// </summary>
    public static Flow<TIn, TOut> Finally<TIn, TOut, TIgnored>(this Flow<TIn, TOut> flow, Flow<TIn, TIgnored> cleanUp)
    {
        ArgumentNullException.ThrowIfNull(flow);
        ArgumentNullException.ThrowIfNull(cleanUp);
        return new(flow, cleanUp.Term);
    }

    private static LoopBody LoopOf<TIn, TList, TItem, TOut>(Flow<TIn, TList> flow, Flow<TItem, TOut> each, int? maxConcurrency)
    {
        ArgumentNullException.ThrowIfNull(flow);
        ArgumentNullException.ThrowIfNull(each);
        ArgumentOutOfRangeException.ThrowIfLessThan(maxConcurrency ?? 1, 1, nameof(maxConcurrency));
        return new LoopBody(each.Term, maxConcurrency);
    }

    private static JsonNode? ToleranceOf(int? tolerate, int? toleratePercent)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(tolerate ?? 0, nameof(tolerate));
        ArgumentOutOfRangeException.ThrowIfNegative(toleratePercent ?? 0, nameof(toleratePercent));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(toleratePercent ?? 0, 100, nameof(toleratePercent));
        if (toleratePercent is null) return tolerate;
        return tolerate is null
            ? FormattableString.Invariant($"{toleratePercent}%")
            : throw new ArgumentException("Give tolerate or toleratePercent, not both.", nameof(tolerate));
    }
}
