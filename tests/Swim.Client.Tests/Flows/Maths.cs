using Swim.Client.Flows;

namespace Swim.Client.Tests.Flows;

internal sealed record Number(int Value)
{
    public bool IsEven => Value % 2 == 0;
}

internal sealed record Two(Number First, Number Second);

internal sealed record Many(IReadOnlyList<Number> All);

internal sealed record Words(string Text);

/// <summary>Handlers whose results show any mix-up of order or place.</summary>
internal sealed class Maths
{
    public static readonly Flow<Number, Number> Same = Flow.Identity<Number>();
    public static readonly FlowStep<Number, Number> Inc = Flow.Step((Maths _, Number number) => IncAsync(number));
    public static readonly FlowStep<Number, Number> Note = Flow.Step((Maths _, Number number) => NoteAsync(default!, number));
    public static readonly FlowStep<Two, Number> Mix = Flow.Step((Maths _, Two two) => MixAsync(two));
    public static readonly FlowStep<Number, Either<Number, Number>> Sort = Flow.Step((Maths _, Number number) => SortAsync(number));
    public static readonly FlowStep<Number, Number[]> Spread = Flow.Step((Maths _, Number number) => SpreadAsync(number));
    public static readonly FlowStep<Many, Number> Fold = Flow.Step((Maths _, Many many) => FoldAsync(many));
    public static readonly FlowStep<Number, TaskResult<Number>> Round = Flow.Step((Maths _, Number number) => RoundAsync(number));
    public static readonly Flow<Number, Number> Count = Flow.Bind(Flow.Step((Maths _, Number number) => CountAsync(number)));
    public static readonly Flow<Words, int> Obey = Flow.Bind(Flow.Step((Maths _, Words words) => AsWorkflow(words)));

    public static int Mixed(int first, int second) => ((31 * first) + (2 * second) + 7) % 10_007;

    [SwimTask("maths:inc")]
    public static ValueTask<Number> IncAsync(Number number) => new(new Number(number.Value + 1));

    [SwimTask("maths:note")]
    public static Task NoteAsync(TaskContext task, Number number) => Task.FromResult((task, number));

    [SwimTask("maths:mix")]
    public static Task<Number> MixAsync(Two two) => Task.FromResult(new Number(Mixed(two.First.Value, two.Second.Value)));

    [SwimTask("maths:sort")]
    public static ValueTask<Either<Number, Number>> SortAsync(Number number) =>
        ValueTask.FromResult<Either<Number, Number>>(number.IsEven ? new(true, Left: number) : new(false, Right: number));

    [SwimTask("maths:spread")]
    public static ValueTask<Number[]> SpreadAsync(Number number) =>
        new([.. Enumerable.Range(number.Value, number.Value % 3).Select(static value => new Number(value))]);

    [SwimTask("maths:fold")]
    public static ValueTask<Number> FoldAsync(Many many) => new(new Number(many.All.Select(static one => one.Value).Aggregate(1, Mixed)));

    /// <summary>Up to a multiple of three.</summary>
    [SwimTask("maths:round")]
    public static ValueTask<TaskResult<Number>> RoundAsync(Number number) =>
        new(number.Value % 3 == 0 ? number : TaskResult.Workflow(Inc.Bind(Round), number));

    /// <summary>Its input, by way of so many children inside each other.</summary>
    [SwimTask("maths:count")]
    public static ValueTask<TaskResult<Number>> CountAsync(Number number) =>
        new(number.Value == 0 ? number : TaskResult.Workflow(Count.Then(Inc), new Number(number.Value - 1)));

    [SwimTask("maths:obey")]
    public static TaskResult<int> AsWorkflow(Words document) => TaskResult.Workflow<int>(document.Text);
}
