using System.Linq.Expressions;
using System.Text.Json;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Flows;

/// <summary>
/// A recipe that makes a <typeparamref name="TOut"/> of a <typeparamref name="TIn"/>. It never changes, and building it runs nothing.
/// Each use of it in a larger flow runs its steps again. Manual: docs/guide/typed-flows.md.
/// </summary>
public class Flow<TIn, TOut>
{
    private readonly Term _term;
    private readonly IReadOnlyList<Term> _cleanUps = [];

    internal Flow(Term term) => _term = term;

    internal Flow(Func<Port, JsonSerializerOptions, Port> apply) => _term = new Term(apply);

    internal Flow(Flow<TIn, TOut> flow, Term cleanUp) => (_term, _cleanUps) = (flow._term, [.. flow._cleanUps, cleanUp]);

    /// <summary>For use in a larger flow. There, a clean-up would come later than it is written.</summary>
    internal Term Term => _cleanUps.Count == 0 ? _term : throw new InvalidOperationException(
        "A flow with Finally cannot be a part of another: its clean-up runs when the workflow ends. Call Finally on the whole flow.");

    /// <summary>This, and then <paramref name="next"/> with its output.</summary>
    public Flow<TIn, TNext> Then<TNext>(Flow<TOut, TNext> next)
    {
        ArgumentNullException.ThrowIfNull(next);
        return new(new Term(Term, next.Term));
    }

    /// <summary>This and <paramref name="other"/> at the same time, with the same input.</summary>
    public Flow<TIn, (TOut, TOther)> Zip<TOther>(Flow<TIn, TOther> other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new((input, json) => Port.Pair<TOut, TOther>(Term.Apply(input, json), other.Term.Apply(input, json), json));
    }

    /// <summary>Both at the same time. <paramref name="combine"/> makes one value of their outputs, as in <see cref="Select"/>.</summary>
    public Flow<TIn, TNext> Zip<TOther, TNext>(Flow<TIn, TOther> other, Expression<Func<TOut, TOther, TNext>> combine)
    {
        var shape = Selector.Read(combine);
        return Zip(other).Then(new Flow<(TOut, TOther), TNext>((pair, json) =>
        {
            var (first, second) = pair.Split<TOut, TOther>(json);
            return new Port(shape([first.Value, second.Value], json), pair.After);
        }));
    }

    /// <summary>This for the first half of a pair, <paramref name="other"/> for the second. Neither waits for the other half.</summary>
    public Flow<(TIn, TOtherIn), (TOut, TOtherOut)> Beside<TOtherIn, TOtherOut>(Flow<TOtherIn, TOtherOut> other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new((pair, json) =>
        {
            var (first, second) = pair.Split<TIn, TOtherIn>(json);
            return Port.Pair<TOut, TOtherOut>(Term.Apply(first, json), other.Term.Apply(second, json), json);
        });
    }

    /// <summary>
    /// Rearranges the output, without a task. The lambda may pick properties and build records and arrays. Parts that do not use its
    /// parameter are evaluated now.
    /// </summary>
    /// <exception cref="ArgumentException">It computes something from its parameter.</exception>
    public Flow<TIn, TNext> Select<TNext>(Expression<Func<TOut, TNext>> selector)
    {
        var shape = Selector.Read(selector);
        return Then(new Flow<TOut, TNext>((input, json) => new Port(shape([input.Value], json), input.After)));
    }

    /// <summary>This, and then one of two flows. The condition picks a property, as in <see cref="Select"/>.</summary>
    public Flow<TIn, TNext> If<TNext>(Expression<Func<TOut, bool>> condition, Flow<TOut, TNext> then, Flow<TOut, TNext> otherwise)
    {
        ArgumentNullException.ThrowIfNull(then);
        ArgumentNullException.ThrowIfNull(otherwise);
        var shape = Selector.Read(condition);
        return Then(new Flow<TOut, TNext>((input, json) =>
            Branches.Of(shape([input.Value], json), (then.Term, input), (otherwise.Term, input), json)));
    }

    /// <summary>This, then a step that decides how to go on, and then the workflow that it returns.</summary>
    public Flow<TIn, TNext> Bind<TNext>(FlowStep<TOut, TaskResult<TNext>> decide) => Then(Flow.Bind(decide));

    /// <summary>The workflow document, as JSON.</summary>
    /// <exception cref="InvalidOperationException">A value cannot be passed as JSON; the message names it.</exception>
    public string ToDocument(FlowOptions? options = null) => FlowDocument.Write(_term, _cleanUps, options ?? FlowOptions.Default);
}
