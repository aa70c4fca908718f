namespace Holdfast.Api;

/// <summary>Passes over the data of modules.</summary>
internal static class RdbSkips
{
    private enum ModuleCode : ulong
    {
        End = 0,
        Signed = 1,
        Unsigned = 2,
        Single = 3,
        Double = 4,
        Text = 5,
    }

    /// <summary>Passes over what a module has written, behind its number.</summary>
    public static void PassModule(ref RdbReader reader)
    {
        while (!reader.Failed)
        {
            switch ((ModuleCode)reader.Length())
            {
                case ModuleCode.End when !reader.Failed:
                    return;
                case ModuleCode.Signed or ModuleCode.Unsigned:
                    reader.Length();
                    break;
                case ModuleCode.Single:
                    reader.Bytes(sizeof(float));
                    break;
                case ModuleCode.Double:
                    reader.Bytes(sizeof(double));
                    break;
                default:
                    reader.String();
                    break;
            }
        }
    }
}
