package planfile

import (
	"encoding/json"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/option"
)

type object = map[string]any

// Schema returns the JSON Schema of a plan. It takes the types and the descriptions of the keys from the flags of run.
func Schema(run *pflag.FlagSet, disasters, complications, hazards []string) ([]byte, error) {
	top := properties(run, option.PlanKeys(option.Top))
	disaster := properties(run, option.PlanKeys(option.Disaster))
	disaster[Complication] = oneOrList(object{"enum": complications}, "run a further drill with each of these complications")
	accepted := oneOrList(object{"enum": hazards}, "let a strict drill hold although it has these hazards")
	top[AcceptHazard] = accepted
	disaster[AcceptHazard] = accepted

	byName := object{}
	for _, name := range disasters {
		byName[name] = object{"$ref": "#/definitions/disaster"}
	}
	top[disastersKey] = object{"type": "object", "properties": byName, "additionalProperties": false, "minProperties": 1}
	text, err := json.MarshalIndent(object{
		"$schema": "http://json-schema.org/draft-07/schema#", "title": Name,
		"type": "object", "properties": top, "additionalProperties": false, "required": []string{disastersKey},
		"definitions": object{"disaster": object{"type": "object", "properties": disaster, "additionalProperties": false, "required": []string{"runbook"}}},
	}, "", "  ")
	return append(text, '\n'), err
}

func properties(run *pflag.FlagSet, keys []string) object {
	all := object{}
	for _, key := range keys {
		f := run.Lookup(key)
		switch _, usage := pflag.UnquoteUsage(f); f.Value.Type() {
		case "bool":
			all[key] = object{"description": usage, "enum": []any{true, false, "true", "false"}}
		case "int":
			all[key] = object{"description": usage, "type": []string{"integer", "string"}, "pattern": `^[0-9]+$`}
		case "duration":
			all[key] = object{"description": usage, "type": "string", "pattern": `^([0-9.]+(h|m|s|ms))+$`}
		case "stringArray":
			all[key] = oneOrList(object{"type": []string{"string", "number", "boolean"}}, usage)
		default:
			all[key] = object{"description": usage, "type": "string"}
		}
	}
	return all
}

func oneOrList(one object, description string) object {
	return object{"description": description, "anyOf": []object{one, {"type": "array", "items": one}}}
}
