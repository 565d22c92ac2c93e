namespace Swim.Client.Flows;

/// <summary>One of two cases, for <see cref="Flow.Choose"/>. Where the types differ, a value of either converts to it.</summary>
/// <param name="IsLeft">Which case it is.</param>
/// <param name="Left">The value of the left case.</param>
/// <param name="Right">The value of the right case.</param>
public sealed record Either<TLeft, TRight>(bool IsLeft, TLeft? Left = default, TRight? Right = default)
{
    /// <summary>The left case.</summary>
    public static implicit operator Either<TLeft, TRight>(TLeft left) => new(IsLeft: true, Left: left);

    /// <summary>The right case.</summary>
    public static implicit operator Either<TLeft, TRight>(TRight right) => new(IsLeft: false, Right: right);
}
