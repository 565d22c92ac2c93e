using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// The work of one reading beyond a pass over its document, in characters looked at: <c>defaults</c> are read again for each task, and
/// what may be an expression is found by looking ahead. Whatever fits into the compiled form costs far less than the limit.
/// </summary>
internal sealed class ReadingWork
{
    private const long Max = 1L << 30;

    // Reading a character of a setting costs so many looks at one.
    private const int OfSetting = 16;
    private const int CharactersOfValue = 4;

    private long _spent;

    public bool IsSpent => _spent > Max;

    public void Spend(long characters) => _spent += characters;

    /// <summary>A value of <c>defaults</c> is read for one more task.</summary>
    public void SpendOn(DocumentNode setting)
    {
        Spend(OfSetting * (CharactersOfValue + (long)setting.Written.Length));
        foreach (var item in setting.Items) SpendOn(item);
        foreach (var member in setting.Members)
        {
            Spend(OfSetting * (long)member.Name.Length);
            SpendOn(member.Value);
        }
    }
}
