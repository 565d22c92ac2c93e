namespace Swim.Core.Workflows;

/// <summary>The type of a value in an expression, or the set of types that a parameter accepts.</summary>
[Flags]
internal enum ValueKinds
{
    None = 0,
    Null = 1,
    Bool = 2,
    Int = 4,
    Double = 8,
    Text = 16,
    List = 32,
    Map = 64,
    Timestamp = 128,
    Duration = 256,
    Number = Int | Double,
    Time = Timestamp | Duration,
    Key = Bool | Int | Text,
    Ordered = Bool | Number | Text | Time,
    Any = Null | Ordered | List | Map,
}

/// <summary>Provides the names of types for error messages.</summary>
internal static class ValueKindNames
{
    private static readonly string[] ByBit =
        ["null", "a bool", "an int", "a double", "a string", "a list", "a map", "a timestamp", "a duration"];

    public static string Describe(this ValueKinds kinds) =>
        string.Join(" or ", ByBit.Where((_, bit) => kinds.HasFlag((ValueKinds)(1 << bit))));
}
