import { followsReadme } from "./readme/suite";

followsReadme("readme", { login: "key file" });
